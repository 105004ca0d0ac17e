# Run by cmake --install: the unit, the user and the settings of the service, for the prefix that is installed to.
# `from`, `made`, `bindir`, `program`, `user` and `settings` are set.
set(BINDIR "${CMAKE_INSTALL_PREFIX}/${bindir}")
if(CMAKE_INSTALL_PREFIX STREQUAL "/usr")
  set(ETC /etc/sluice)
else()
  set(ETC "${CMAKE_INSTALL_PREFIX}/etc/sluice")
endif()
configure_file("${from}/${program}.service.in" "${made}/${program}.service" @ONLY)
configure_file("${from}/${settings}" "${made}/${settings}" @ONLY)
file(INSTALL DESTINATION "${CMAKE_INSTALL_PREFIX}/lib/systemd/system" TYPE FILE FILES "${made}/${program}.service")
file(INSTALL DESTINATION "${CMAKE_INSTALL_PREFIX}/lib/sysusers.d" TYPE FILE FILES "${from}/${user}.conf")
file(INSTALL DESTINATION "${ETC}" TYPE FILE FILES "${made}/${settings}")
