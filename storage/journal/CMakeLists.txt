sluice_library(sluice_journal LEVEL fast DEPENDS sluice_io)
