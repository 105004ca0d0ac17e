// A service on Spring Cloud (see ../../consul_trial.py). It has no line about Consul: its settings come from the command line.
package orders;

import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@SpringBootApplication
@RestController
public class Orders {
  private final Environment settings;
  private final DiscoveryClient discovery;
  private final ObjectProvider<LoadBalancerClient> balancer;

  Orders(Environment settings, DiscoveryClient discovery, ObjectProvider<LoadBalancerClient> balancer) {
    this.settings = settings;
    this.discovery = discovery;
    this.balancer = balancer;
  }

  @GetMapping("/port")
  String port() {
    return settings.getProperty("server.port");
  }

  @GetMapping("/known")
  Map<String, Object> known() {
    List<Integer> ports = discovery.getInstances("orders").stream().map(ServiceInstance::getPort).toList();
    return Map.of("ports", ports, "setting", settings.getProperty("greeting", ""));
  }

  @GetMapping("/call")
  String call() {
    int port = balancer.getObject().choose("orders").getPort();
    return RestClient.create().get().uri("http://127.0.0.1:" + port + "/port").retrieve().body(String.class);
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Orders.class, arguments);
  }
}
