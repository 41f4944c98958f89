<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>weaved</short>
  <description>The mesh of the container overlay network weaved: control connections, sleeve, VXLAN and, with a password, ESP.</description>
  <port protocol="tcp" port="6783"/>
  <port protocol="udp" port="6783"/>
  <port protocol="udp" port="6784"/>
  <protocol value="esp"/>
</service>
