"""A server of WebSockets, from Python's `websockets`. It sends each message back."""
import asyncio
import concurrent.futures
import contextlib
import threading

import websockets


async def echo(connection):
    with contextlib.suppress(websockets.ConnectionClosed):
        async for message in connection:
            await connection.send(message)


@contextlib.contextmanager
def echo_socket():
    """Yields the port."""
    port, ended = concurrent.futures.Future(), concurrent.futures.Future()

    async def serve():
        async with websockets.serve(echo, "127.0.0.1", 0, close_timeout=1) as server:
            port.set_result(server.sockets[0].getsockname()[1])
            await asyncio.wrap_future(ended)

    threading.Thread(target=asyncio.run, args=(serve(),), daemon=True).start()
    try:
        yield port.result(60)
    finally:
        ended.set_result(None)
