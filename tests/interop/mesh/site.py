"""The test cases of this folder: one with a current grpcio, and one that also has Envoy."""
import os

from gateway.servers import envoy_program
from mesh.programs import python_program
from meshes import MeshTest


class GrpcTest(MeshTest):
    needs = [python_program]

    @property
    def python(self):
        return python_program()


class EnvoyTest(GrpcTest):
    needs = [python_program, envoy_program]

    def environment(self, **more):
        return super().environment(**{"PATH": f"{envoy_program().parent}:{os.environ['PATH']}"} | more)
