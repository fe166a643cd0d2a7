<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Messages of read leases and of clocks, between nodes. They are not part of belay-wal.xml, because that schema is stored
     in the header of every cycle file, and these messages are never stored. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.belay.sbe.lease" id="8" version="0" semanticVersion="1.0"
                   description="Belay: read leases" byteOrder="littleEndian">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16" minValue="0" maxValue="65534"/>
    </composite>
    <composite name="bytesEncoding">
      <type name="length" primitiveType="uint32" maxValue="8192"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
  </types>
  <!-- 0xA0D0 -->
  <sbe:message name="ReadLeaseRequest" id="41168" description="Owner to replicas: asks them to accept no other owner for 250 ms">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="sendTimeNs" id="3" type="int64" description="The owner's monotonic clock before it sent the request"/>
    <field name="sendTimeMs" id="4" type="int64" description="The owner's wall clock before it sent the request"/>
  </sbe:message>
  <!-- 0xA0D1 -->
  <sbe:message name="ReadLeaseGrant" id="41169" description="Replica to owner: grants a ReadLeaseRequest, and repeats its fields">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64"/>
    <field name="sendTimeNs" id="3" type="int64"/>
    <field name="sendTimeMs" id="4" type="int64"/>
    <field name="journalId" id="5" type="uint64"/>
    <field name="session" id="6" type="uint64"/>
  </sbe:message>
  <!-- 0xA0D2 -->
  <sbe:message name="ClockReport" id="41170" description="Node to node, every second: the sender's wall clock, or a store's timestamps">
    <field name="marketId" id="1" type="uint64" description="The first market of a store; 0: the wall clock"/>
    <field name="timeMs" id="2" type="int64" description="For a store, the highest timestamp that the sender has issued in a shard"/>
    <field name="fromNodeId" id="3" type="uint16"/>
    <field name="toNodeId" id="4" type="uint16"/>
  </sbe:message>
  <!-- 0xA0D3 -->
  <sbe:message name="ForcedEpochNotice" id="41171" description="Node to node: the market's history has forced promotions">
    <field name="marketId" id="1" type="uint64"/>
    <field name="epoch" id="2" type="uint64" description="Newest epoch of that history that the sender knows to be established"/>
    <field name="originJournalId" id="3" type="uint64" description="Journal in which that history started; 0: unknown"/>
    <field name="fromNodeId" id="4" type="uint16"/>
    <field name="toNodeId" id="5" type="uint16"/>
    <group name="forcedEpochs" id="20" dimensionType="groupSizeEncoding" description="Oldest first">
      <field name="epoch" id="21" type="uint64"/>
      <field name="previousEpoch" id="22" type="uint64" description="The epoch before it in that history; 0: none"/>
      <field name="firstTxid" id="23" type="uint64"/>
    </group>
  </sbe:message>
  <!-- 0xA0D4 -->
  <sbe:message name="MarketListUpdate" id="41172" description="Node to node: the state of the sender's market list, and some of its changes">
    <field name="instance" id="1" type="uint64" description="The sender's process, which numbers its changes from 0"/>
    <field name="journalId" id="2" type="uint64"/>
    <field name="digest" id="3" type="uint64" description="Of the sender's list after changeCount changes"/>
    <field name="peerInstance" id="4" type="uint64" description="The receiver's process that receivedCount and appliedCount refer to; 0: none"/>
    <field name="changeCount" id="5" type="int32" description="Changes that the sender has fsynced and applied"/>
    <field name="receivedCount" id="6" type="int32" description="The receiver's changes that need not be sent again"/>
    <field name="appliedCount" id="7" type="int32" description="The receiver's changes that the sender has fsynced and applied"/>
    <field name="firstChange" id="8" type="int32" description="The number of the first change in records"/>
    <field name="freeCount" id="9" type="int32" description="Further markets that the sender has space for"/>
    <field name="fromNodeId" id="10" type="uint16"/>
    <field name="toNodeId" id="11" type="uint16"/>
    <data name="records" id="20" type="bytesEncoding" description="Records as in the file market-list"/>
  </sbe:message>
  <!-- 0xA0D5 -->
  <sbe:message name="MarketUseRequest" id="41173" description="Node to node, before a deletion: asks whether closed markets are still needed">
    <field name="correlationId" id="1" type="uint64"/>
    <field name="fromNodeId" id="2" type="uint16"/>
    <field name="toNodeId" id="3" type="uint16"/>
    <group name="markets" id="20" dimensionType="groupSizeEncoding">
      <field name="marketId" id="21" type="uint64"/>
      <field name="lastTxid" id="22" type="uint64"/>
    </group>
  </sbe:message>
  <!-- 0xA0D6 -->
  <sbe:message name="MarketUseResponse" id="41174" description="Response to a MarketUseRequest">
    <field name="correlationId" id="1" type="uint64"/>
    <field name="fromNodeId" id="2" type="uint16"/>
    <field name="toNodeId" id="3" type="uint16"/>
    <data name="reason" id="20" type="bytesEncoding" description="Why a market is still needed, in UTF-8; empty: none is"/>
  </sbe:message>
</sbe:messageSchema>
