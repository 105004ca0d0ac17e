sluice_library(sluice_archive DEPENDS sluice_group sluice_objects FAST "stored_batches.cc restored_segment.cc")
