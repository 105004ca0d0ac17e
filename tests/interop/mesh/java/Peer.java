// grpc-java in the mesh. tests/process/harness/mesh_peer.py describes the arguments and the calls.
import io.grpc.*;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.xds.XdsChannelCredentials;
import io.grpc.xds.XdsServerBuilder;
import io.grpc.xds.XdsServerCredentials;
import java.io.*;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;

public class Peer {
  static class Text implements MethodDescriptor.Marshaller<String> {
    public InputStream stream(String text) { return new ByteArrayInputStream(text.getBytes()); }
    public String parse(InputStream bytes) { return new Scanner(bytes).nextLine(); }
  }

  static final MethodDescriptor<String, String> WHO = MethodDescriptor.newBuilder(new Text(), new Text())
      .setType(MethodDescriptor.MethodType.UNARY).setFullMethodName("mesh.Peer/Who").build();
  static final Integer URI_NAME = 6;

  static Object caller(SSLSession session) throws Exception {
    if (session == null) return "-";
    var names = ((X509Certificate) session.getPeerCertificates()[0]).getSubjectAlternativeNames();
    return names.stream().filter(name -> URI_NAME.equals(name.get(0))).findFirst().orElseThrow().get(1);
  }

  // The xDS server of grpc-java takes no host.
  static void serve(int port, String name) throws Exception {
    ServerCallHandler<String, String> who = (call, headers) -> ServerCalls.<String, String>asyncUnaryCall((request, reply) -> {
      try {
        String[] words = request.split(" ");
        System.out.println("got " + words[0]);
        Thread.sleep(Long.parseLong(words[1]));
        reply.onNext(name + " " + caller(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)));
        reply.onCompleted();
      } catch (Exception error) {
        reply.onError(error);
      }
    }).startCall(call, headers);
    Server server = XdsServerBuilder.forPort(port, XdsServerCredentials.create(InsecureServerCredentials.create()))
        .addService(ServerServiceDefinition.builder("mesh.Peer").addMethod(WHO, who).build()).build().start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      try {
        server.shutdown().awaitTermination();
      } catch (InterruptedException error) {
        server.shutdownNow();
      }
    }));
    server.awaitTermination();
  }

  static void obey(Scanner lines, PrintStream out) {
    if (!lines.hasNextLine()) return;
    ManagedChannel channel = Grpc.newChannelBuilder(lines.nextLine(), XdsChannelCredentials.create(InsecureChannelCredentials.create())).build();
    while (lines.hasNextLine()) {
      try {
        out.println("ok " + ClientCalls.blockingUnaryCall(channel, WHO, CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS), lines.nextLine()));
      } catch (StatusRuntimeException error) {
        out.println(("failed " + error.getStatus()).replace('\n', ' '));
      }
    }
    channel.shutdown();
  }

  public static void main(String[] arguments) throws Exception {
    int port = Integer.parseInt(arguments[1].substring(arguments[1].lastIndexOf(':') + 1));
    if (arguments[0].equals("xds")) {
      serve(port, arguments[2]);
      return;
    }
    try (var listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress())) {
      while (true) {
        Socket orders = listener.accept();
        var lines = new Scanner(orders.getInputStream());
        var out = new PrintStream(orders.getOutputStream());
        new Thread(() -> obey(lines, out)).start();
      }
    }
  }
}
