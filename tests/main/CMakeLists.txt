sluice_library(sluice_test_main LEVEL plain PCH test DEPENDS GTest::gtest)
