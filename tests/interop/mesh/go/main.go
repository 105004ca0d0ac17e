// grpc-go in the mesh. tests/process/harness/mesh_peer.py describes the arguments and the calls.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	xdscredentials "google.golang.org/grpc/credentials/xds"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/xds"
)

// text replaces the codec of Protocol Buffers.
type text struct{}

func (text) Name() string                           { return "proto" }
func (text) Marshal(value any) ([]byte, error)      { return []byte(value.(string)), nil }
func (text) Unmarshal(data []byte, value any) error { *value.(*string) = string(data); return nil }

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func answer(request, caller string) string {
	id, hold, _ := strings.Cut(request, " ")
	fmt.Println("got", id)
	time.Sleep(time.Duration(must(strconv.Atoi(hold))) * time.Millisecond)
	return os.Args[3] + " " + caller
}

func who(_ any, call context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	request, caller := "", "-"
	if err := decode(&request); err != nil {
		return nil, err
	}
	from, _ := peer.FromContext(call)
	if info, ok := from.AuthInfo.(credentials.TLSInfo); ok && info.SPIFFEID != nil {
		caller = info.SPIFFEID.String()
	}
	return answer(request, caller), nil
}

// serveXds returns the function that stops the server.
func serveXds(listener net.Listener) func() {
	secure := must(xdscredentials.NewServerCredentials(xdscredentials.ServerOptions{FallbackCreds: insecure.NewCredentials()}))
	server := must(xds.NewGRPCServer(grpc.Creds(secure)))
	server.RegisterService(&grpc.ServiceDesc{ServiceName: "mesh.Peer", Methods: []grpc.MethodDesc{{MethodName: "Who", Handler: who}}}, nil)
	go server.Serve(listener)
	return server.GracefulStop
}

func obey(orders net.Conn) {
	defer orders.Close()
	lines := bufio.NewScanner(orders)
	if !lines.Scan() {
		return
	}
	secure := must(xdscredentials.NewClientCredentials(xdscredentials.ClientOptions{FallbackCreds: insecure.NewCredentials()}))
	channel := must(grpc.NewClient(lines.Text(), grpc.WithTransportCredentials(secure)))
	defer channel.Close()
	for lines.Scan() {
		call, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		var reply string
		if err := channel.Invoke(call, "/mesh.Peer/Who", lines.Text(), &reply); err != nil {
			fmt.Fprintf(orders, "failed %q\n", err)
		} else {
			fmt.Fprintln(orders, "ok", reply)
		}
		cancel()
	}
}

func main() {
	encoding.RegisterCodec(text{})
	listener := must(net.Listen("tcp", os.Args[2]))
	for os.Args[1] == "caller" {
		go obey(must(listener.Accept()))
	}
	ending := make(chan os.Signal, 1)
	signal.Notify(ending, syscall.SIGTERM)
	stop := map[string]func(net.Listener) func(){"xds": serveXds, "https": serveFiles}[os.Args[1]](listener)
	<-ending
	stop()
}
