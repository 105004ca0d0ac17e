# The log, the signals and the limits of a server's process. The broker and the gateway share them.
sluice_library(sluice_process DEPENDS sluice_base)
