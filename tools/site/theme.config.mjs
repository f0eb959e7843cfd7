// The default theme of VitePress, which also draws Mermaid diagrams. Its packages exist only while the site is built.
import DefaultTheme from 'vitepress/theme';
import { createMermaidRenderer } from 'vitepress-mermaid-renderer';
import { useData } from 'vitepress';
import { watchEffect } from 'vue';

export default {
  extends: DefaultTheme,
  setup() {
    const { isDark } = useData();
    watchEffect(() => createMermaidRenderer({ static: true, theme: isDark.value ? 'dark' : 'default' }));
  },
};
