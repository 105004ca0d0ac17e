// Asks for a secret. Without https it names the address to use instead.
import { useState } from "preact/hooks";
import { type ApiError, logIn, needs } from "../api";
import { Field } from "./dialog";
import { Command, Failure } from "./page";

export function Login() {
  const [secret, setSecret] = useState("");
  const [error, setError] = useState<ApiError>();
  const submit = (event: Event) => {
    event.preventDefault();
    logIn(secret).catch(setError);
  };
  if (needs.value === "https") {
    const address = location.href.replace(/^http:/, "https:");
    return (
      <section class="login">
        <h1>This node needs https</h1>
        {address === location.href
          ? <p>The proxy in front of this node has to use https to reach it.</p>
          : <p>A secret must not cross the network in the clear. Use <a href={address}>{address}</a>. A proxy also has to use https to reach the node.</p>}
        <p>Or open a tunnel, and use http://127.0.0.1:8500/ui/:</p>
        <Command text={`ssh -L 8500:127.0.0.1:8500 ${location.hostname}`} />
      </section>
    );
  }
  return (
    <form class="login" onSubmit={submit}>
      <h1>Log in</h1>
      <Field label="Your secret, or your connection line" kind="password" value={secret} onChange={setSecret} />
      <Failure error={error} always />
      <p><button class="primary">Log in</button></p>
      <p><span class="quiet">This command opens the console logged in:</span> <Command text="sluice console" /></p>
    </form>
  );
}
