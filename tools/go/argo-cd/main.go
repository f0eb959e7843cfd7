// Runs one sync of an Application with Argo CD's engine, for the tests: waves, health checks and pruning.
// Reads a request as JSON, and writes a line whenever the state of the sync changes. The last one is its result.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/argoproj/argo-cd/gitops-engine/pkg/cache"
	"github.com/argoproj/argo-cd/gitops-engine/pkg/sync"
	"github.com/argoproj/argo-cd/gitops-engine/pkg/sync/common"
	"github.com/argoproj/argo-cd/gitops-engine/pkg/utils/kube"
	"github.com/argoproj/argo-cd/gitops-engine/pkg/utils/tracing"
	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

const trackingAnnotation = "argocd.argoproj.io/tracking-id"

// Argo CD's default pause after a wave.
const waveDelay = 2 * time.Second

type request struct {
	Kubeconfig  string
	Application string
	Namespace   string
	Scripts     healthScripts
	Objects     []*unstructured.Unstructured
}

type state struct {
	phase   common.OperationPhase
	message string
	results []common.ResourceSyncResult
	started metav1.Time
}

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run() error {
	var r request
	if err := json.NewDecoder(os.Stdin).Decode(&r); err != nil {
		return err
	}
	config, err := clientcmd.BuildConfigFromFlags("", r.Kubeconfig)
	if err != nil {
		return err
	}
	config.QPS = -1
	for _, object := range r.Objects {
		r.track(object)
	}
	cluster := cache.NewClusterCache(config, cache.SetNamespaces([]string{r.Namespace}), cache.SetLogr(logr.Discard()),
		cache.SetPopulateResourceInfoHandler(r.resourceInfo))
	if err := cluster.EnsureSynced(); err != nil {
		return err
	}
	for now := (state{phase: common.OperationRunning, started: metav1.Now()}); ; time.Sleep(waveDelay) {
		next, err := r.step(config, cluster, now)
		if err != nil {
			return err
		}
		if next.phase.Completed() || next.message != now.message {
			fmt.Printf("%s: %s%s\n", next.phase, next.message, failures(next.results))
		}
		if next.phase.Completed() {
			return nil
		}
		now = next
	}
}

// Marks the object as part of the Application, as Argo CD's annotation tracking does.
func (r request) track(object *unstructured.Unstructured) {
	object.SetNamespace(r.Namespace)
	annotations := object.GetAnnotations()
	if annotations == nil {
		annotations = map[string]string{}
	}
	annotations[trackingAnnotation] = r.trackingID(object)
	object.SetAnnotations(annotations)
}

func (r request) trackingID(object *unstructured.Unstructured) string {
	kind := object.GroupVersionKind()
	return fmt.Sprintf("%s:%s/%s:%s/%s", r.Application, kind.Group, kind.Kind, r.Namespace, object.GetName())
}

// Tells the cache whether the object is part of the Application. Then it keeps the whole object.
func (r request) resourceInfo(object *unstructured.Unstructured, _ bool) (any, bool) {
	isTracked := object.GetAnnotations()[trackingAnnotation] == r.trackingID(object)
	return isTracked, isTracked
}

// Continues the sync with the objects as they are now, as each reconcile of Argo CD's controller does.
func (r request) step(config *rest.Config, cluster cache.ClusterCache, now state) (state, error) {
	live, err := cluster.GetManagedLiveObjs(r.Objects, func(each *cache.Resource) bool { return each.Info == true })
	if err != nil {
		return now, err
	}
	kubectl := &kube.KubectlCmd{Log: logr.Discard(), Tracer: tracing.NopTracer{}}
	operation, cleanup, err := sync.NewSyncContext("", sync.Reconcile(r.Objects, live, r.Namespace, cluster),
		config, config, kubectl, r.Namespace,
		sync.WithLogr(logr.Discard()),
		sync.WithPrune(true),
		sync.WithHealthOverride(r.Scripts),
		sync.WithInitialState(now.phase, now.message, now.results, now.started))
	if err != nil {
		return now, err
	}
	defer cleanup()
	operation.Sync()
	now.phase, now.message, now.results = operation.GetState()
	return now, nil
}

func failures(results []common.ResourceSyncResult) string {
	var text strings.Builder
	for _, result := range results {
		if result.HookPhase.Failed() {
			fmt.Fprintf(&text, "; %s/%s: %q", result.ResourceKey.Kind, result.ResourceKey.Name, result.Message)
		}
	}
	return text.String()
}
