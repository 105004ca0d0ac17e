sluice_test(images_test DEPENDS sluice_images)
