// A service on npm's consul (see ../../consul_trial.py): orders.js ADDRESS PORT. The broker checks it by HTTP.
import http from "node:http";
import Consul from "consul";

const [host, consulPort] = process.argv[2].split(":");
const port = Number(process.argv[3]);
const consul = new Consul({ host, port: Number(consulPort), defaults: { token: process.env.CONSUL_HTTP_TOKEN } });
const known = { ports: [], setting: "" };

function follow(method, options, take) {
  consul.watch({ method, options }).on("change", take).on("error", () => {}); // it tries again by itself
}

async function answer(path) {
  if (path === "/known") return JSON.stringify(known);
  if (path !== "/call") return String(port);
  const chosen = known.ports[Math.floor(Math.random() * known.ports.length)];
  return (await fetch(`http://127.0.0.1:${chosen}/port`)).text();
}

http
  .createServer((request, response) =>
    answer(request.url).then((text) => response.end(text), () => response.writeHead(502).end()))
  .listen(port, "127.0.0.1");
await consul.agent.service.register({
  name: "orders", id: `orders-${port}`, port, check: { name: "http", http: `http://localhost:${port}/port`, interval: "1s", timeout: "10s" } });
follow(consul.health.service, { service: "orders", passing: true }, (entries) => (known.ports = entries.map((entry) => entry.Service.Port)));
follow(consul.kv.get, { key: "config/orders/greeting" }, (pair) => (known.setting = pair.Value));
