// The peer with NestJS. Its requests have the subject {"cmd":"sum"}, and two replies.
import "reflect-metadata";
import { Controller, Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { ClientProxyFactory, EventPattern, MessagePattern, Transport } from "@nestjs/microservices";
import { lastValueFrom, of, timeout, toArray } from "rxjs";
import { limitMs, obey, options } from "./commands.js";

const settings = { transport: Transport.NATS, options, logger: ["error"] };
const client = ClientProxyFactory.create(settings);

async function start(decorator, handle) {
  class Handler {
    handle(data) {
      return handle(data);
    }
  }
  class Application {}
  decorator(Handler.prototype, "handle", Object.getOwnPropertyDescriptor(Handler.prototype, "handle"));
  Controller()(Handler);
  Module({ controllers: [Handler] })(Application);
  await (await NestFactory.createMicroservice(Application, settings)).listen();
}

await obey({
  listen: (subject) => start(EventPattern(subject), ({ body, colour }) => console.log("heard", body, colour)),
  serve: () => start(MessagePattern({ cmd: "sum" }), (body) => of("re", body)),
  publish: (subject, body) => lastValueFrom(client.emit(subject, { body, colour: "red" }).pipe(timeout(limitMs))),
  request: async (_, body) => (await lastValueFrom(client.send({ cmd: "sum" }, body).pipe(timeout(limitMs), toArray()))).join(":"),
});
