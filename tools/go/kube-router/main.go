// Runs the NetworkPolicy controller of kube-router for one node. Its router and its Service proxy are left out.
package main

import (
	"fmt"
	"os"
	"sync"

	"github.com/cloudnativelabs/kube-router/v2/pkg/controllers/netpol"
	"github.com/cloudnativelabs/kube-router/v2/pkg/healthcheck"
	"github.com/cloudnativelabs/kube-router/v2/pkg/options"
	"github.com/cloudnativelabs/kube-router/v2/pkg/svcip"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
)

// The arguments are a kubeconfig, the name of the node, and the IPv4 range of Services.
func main() {
	if err := run(os.Args[1], os.Args[2], os.Args[3]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// watched implements netpol.Informers.
type watched struct{ pods, namespaces, policies cache.SharedIndexInformer }

func (w watched) Pods() cache.SharedIndexInformer            { return w.pods }
func (w watched) Namespaces() cache.SharedIndexInformer      { return w.namespaces }
func (w watched) NetworkPolicies() cache.SharedIndexInformer { return w.policies }

func run(kubeconfig, node, serviceRange string) error {
	rest, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	client := kubernetes.NewForConfigOrDie(rest)
	factory := informers.NewSharedInformerFactory(client, 0)
	all := watched{
		pods:       factory.Core().V1().Pods().Informer(),
		namespaces: factory.Core().V1().Namespaces().Informer(),
		policies:   factory.Networking().V1().NetworkPolicies().Informer(),
	}
	factory.Start(nil)
	factory.WaitForCacheSync(nil)

	config := options.NewKubeRouterConfig()
	config.EnableIPv4 = true
	// Otherwise a new Pod is unrestricted until its address is known, and a short task passes without its rule.
	config.NetPolDefaultDeny = true
	config.HostnameOverride = node
	ranges, err := svcip.NewValidator(svcip.Config{ClusterIPCIDRs: []string{serviceRange}, EnableIPv4: true})
	if err != nil {
		return err
	}
	iptables, ipsets, err := netpol.NewIPTablesHandlers(config)
	if err != nil {
		return err
	}
	controller, err := netpol.NewNetworkPolicyController(
		client, config, all, new(sync.Mutex), nil, iptables, ipsets, ranges, nil)
	if err != nil {
		return err
	}

	// The controller blocks until its heartbeat is read.
	heartbeats := make(chan *healthcheck.ControllerHeartbeat)
	var running sync.WaitGroup
	running.Add(1)
	go controller.Run(heartbeats, nil, &running)
	for range heartbeats {
	}
	return nil
}
