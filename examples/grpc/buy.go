// Buys a seat for each passenger id on standard input, at any node: buy NODES DATE
// docs/grpc.md has the commands that build it.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	_ "google.golang.org/grpc/health" // Without this import, healthCheckConfig is ignored.
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
	"google.golang.org/grpc/status"

	railkv "railkv/v1"
)

// The default policy uses one node and ignores health checks.
const serviceConfig = `{
	"loadBalancingConfig": [{"round_robin": {}}],
	"healthCheckConfig": {"serviceName": "railkv.v1.Sales"}}`

var repeatable = map[codes.Code]bool{
	codes.Unavailable: true, codes.ResourceExhausted: true, codes.DeadlineExceeded: true,
	codes.Internal: true, codes.Canceled: true, codes.Unknown: true,
}

func connect(nodes []string) (*grpc.ClientConn, error) {
	var state resolver.State
	for _, node := range nodes {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: node})
	}
	cluster := manual.NewBuilderWithScheme("railkv")
	cluster.InitialState(state)
	return grpc.Dial("railkv:///cluster", grpc.WithResolvers(cluster), grpc.WithInsecure(),
		grpc.WithDefaultServiceConfig(serviceConfig),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 3 * time.Second}))
}

// buy may send the request several times. It buys only once, because every attempt has the same request id.
func buy(ctx context.Context, sales railkv.SalesClient, request *railkv.BuyTicketsRequest) (*railkv.TicketOrder, error) {
	delay := 50 * time.Millisecond
	for failures := 0; ; failures++ {
		attempt, cancel := context.WithTimeout(ctx, 4*time.Second)
		order, err := sales.Buy(attempt, request)
		cancel()
		if err == nil || failures >= 20 || !repeatable[status.Code(err)] {
			return order, err
		}
		log.Printf("retrying %s: %v", request.RequestId, err)
		time.Sleep(delay)
		if delay < time.Second {
			delay *= 2
		}
	}
}

// reason returns the stable reason of an error, or its status code if the error has no details.
func reason(err error) string {
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			return info.Reason
		}
	}
	return status.Code(err).String()
}

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: buy NODES DATE")
	}
	conn, err := connect(strings.Split(os.Args[1], ","))
	if err != nil {
		log.Fatal(err)
	}
	defer conn.Close()
	sales := railkv.NewSalesClient(conn)
	ctx := metadata.AppendToOutgoingContext(context.Background(), "x-railkv-caller", "alice")

	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		passenger := lines.Text()
		order, err := buy(ctx, sales, &railkv.BuyTicketsRequest{
			Train: "G1", Date: os.Args[2], FromStation: "VNP", ToStation: "AOH", SeatClass: "second",
			Passengers: []*railkv.Passenger{{PassengerId: passenger}},
			NoPrice:    true, RequestId: "trip-" + passenger,
		})
		if err != nil {
			fmt.Println(passenger, "failed:", reason(err))
			continue
		}
		fmt.Printf("%s %s %d-%s\n", order.Reference, order.State, order.Tickets[0].Coach, order.Tickets[0].Seat)
	}
}
