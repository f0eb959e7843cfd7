// Runs a command for which the kernel refuses some system calls, as a file system does that lacks them.
//
//	refuse-calls CALL=ERRNO... -- COMMAND...
package main

import (
	"fmt"
	"log"
	"os"
	"runtime"
	"slices"
	"syscall"
	"unsafe"
)

const (
	noNewPrivileges = 38
	modeFilter      = 2
	returnErrno     = 0x00050000
	returnAllow     = 0x7fff0000
)

func main() {
	end := slices.Index(os.Args, "--")
	// Loads the number of the call.
	filter := []syscall.SockFilter{{Code: syscall.BPF_LD | syscall.BPF_W | syscall.BPF_ABS}}
	for _, refusal := range os.Args[1:end] {
		var call, errno uint32
		if _, err := fmt.Sscanf(refusal, "%d=%d", &call, &errno); err != nil {
			log.Fatal(err)
		}
		filter = append(filter,
			syscall.SockFilter{Code: syscall.BPF_JMP | syscall.BPF_JEQ | syscall.BPF_K, K: call, Jf: 1},
			syscall.SockFilter{Code: syscall.BPF_RET | syscall.BPF_K, K: returnErrno | errno})
	}
	filter = append(filter, syscall.SockFilter{Code: syscall.BPF_RET | syscall.BPF_K, K: returnAllow})
	program := syscall.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}

	// The filter is of one thread, and that thread becomes the command.
	runtime.LockOSThread()
	if _, _, errno := syscall.RawSyscall6(syscall.SYS_PRCTL, noNewPrivileges, 1, 0, 0, 0, 0); errno != 0 {
		log.Fatal(errno)
	}
	if _, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_SECCOMP, modeFilter, uintptr(unsafe.Pointer(&program))); errno != 0 {
		log.Fatal(errno)
	}
	log.Fatal(syscall.Exec(os.Args[end+1], os.Args[end+1:], os.Environ()))
}
