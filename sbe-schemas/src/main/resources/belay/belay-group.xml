<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Messages between nodes and the coordinator cluster (the "group"), which decides which node may run a market degraded,
     at W=1. A "right" is that permission, and a "member" is a coordinator. Commands are replicated in the cluster's Raft log. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.belay.sbe.group" id="5" version="0" semanticVersion="1.0"
                   description="Belay: coordinator messages" byteOrder="littleEndian">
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
    <composite name="textEncoding">
      <type name="length" primitiveType="uint32" maxValue="65535"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <composite name="namesEncoding">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <enum name="Wish" encodingType="uint8">
      <validValue name="TAKE">0</validValue>
      <validValue name="GIVE_BACK">1</validValue>
    </enum>
    <enum name="FileKind" encodingType="uint8">
      <validValue name="SNAPSHOT">0</validValue>
    </enum>
    <enum name="FileFate" encodingType="uint8">
      <validValue name="HELD">0</validValue>
      <validValue name="REPLACED">1</validValue>
      <validValue name="GIVEN_UP">2</validValue>
      <validValue name="MISSING">3</validValue>
    </enum>
    <type name="Sha256" primitiveType="uint8" length="32"/>
    <enum name="BooleanType" encodingType="uint8">
      <validValue name="F">0</validValue>
      <validValue name="T">1</validValue>
    </enum>
  </types>
  <!-- 0xA080 -->
  <sbe:message name="RightRequest" id="41088" description="Node to coordinators: requests or returns the permission to run a market degraded, at W=1">
    <field name="marketId" id="1" type="uint64"/>
    <field name="version" id="2" type="uint64" description="Version of the permission known to the node; if it is not current, the request is only a query"/>
    <field name="establishedEpoch" id="3" type="uint64" description="Newest established epoch in the node's journal"/>
    <field name="newestEpoch" id="4" type="uint64" description="Newest epoch in the node's journal"/>
    <field name="journalId" id="5" type="uint64" description="The node's journal"/>
    <field name="ownerJournalId" id="6" type="uint64" description="The owner's journal in the established epoch"/>
    <field name="standbyJournalId" id="7" type="uint64" description="The standby's journal in the established epoch; 0: there was no standby"/>
    <field name="ownerNodeId" id="8" type="uint16"/>
    <field name="standbyNodeId" id="9" type="uint16"/>
    <field name="nodeId" id="10" type="uint16"/>
    <field name="wish" id="11" type="Wish"/>
    <field name="correlationId" id="12" type="uint64"/>
    <data name="marketName" id="20" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA081 -->
  <sbe:message name="RightAnswer" id="41089" description="Coordinators to node: the current holder of the degraded-mode permission">
    <field name="marketId" id="1" type="uint64"/>
    <field name="version" id="2" type="uint64" description="Increases with each change of the permission"/>
    <field name="newestEpoch" id="3" type="uint64" description="Newest epoch that the holder had in its journal"/>
    <field name="journalId" id="4" type="uint64" description="The holder's journal; 0: there is no holder"/>
    <field name="nodeId" id="5" type="uint16" description="The holder's node id"/>
    <field name="kept" id="6" type="BooleanType" description="Whether a majority of coordinators has applied the change, so that it cannot be lost"/>
    <field name="known" id="7" type="BooleanType" description="Whether the coordinators know the replica set that the request names, or a later one"/>
    <field name="correlationId" id="8" type="uint64"/>
    <field name="taken" id="9" type="BooleanType" description="Whether the request named the version that was current, and was applied"/>
  </sbe:message>
  <!-- 0xA082 -->
  <sbe:message name="MemberApplied" id="41090" description="Coordinator to coordinator cluster: the log position that the sender has applied">
    <field name="term" id="1" type="uint64"/>
    <field name="position" id="2" type="uint64"/>
    <field name="memberId" id="3" type="uint16"/>
  </sbe:message>
  <!-- 0xA083 -->
  <sbe:message name="Mark" id="41091" description="Leader to coordinators: a read barrier, which each coordinator acknowledges once it has applied it">
    <field name="markId" id="1" type="uint64"/>
  </sbe:message>
  <!-- 0xA084 -->
  <sbe:message name="GroupState" id="41092" description="The replicated state of the coordinator cluster">
    <field name="markId" id="1" type="uint64" description="Id of the last Mark"/>
    <field name="markTerm" id="2" type="uint64" description="Raft term of the last Mark"/>
    <field name="markPosition" id="3" type="uint64"/>
    <field name="timeMs" id="4" type="uint64" description="Latest timestamp that a leader has written to the log"/>
    <group name="members" id="20" dimensionType="groupSizeEncoding">
      <field name="term" id="21" type="uint64"/>
      <field name="position" id="22" type="uint64"/>
      <field name="memberId" id="23" type="uint16"/>
    </group>
    <group name="rights" id="30" dimensionType="groupSizeEncoding">
      <field name="marketId" id="31" type="uint64"/>
      <field name="newestEpoch" id="33" type="uint64"/>
      <field name="journalId" id="34" type="uint64"/>
      <field name="term" id="35" type="uint64" description="Raft term of the last change"/>
      <field name="position" id="36" type="uint64" description="Log position of the last change"/>
      <field name="sinceMs" id="45" type="uint64" description="Time since which the market's replica set is unchanged"/>
      <field name="nodeId" id="37" type="uint16"/>
      <field name="keptEpoch" id="38" type="uint64" description="Epoch in which the following two journals were the market's replica set"/>
      <field name="ownerJournalId" id="39" type="uint64"/>
      <field name="standbyJournalId" id="40" type="uint64"/>
      <field name="ownerNodeId" id="41" type="uint16"/>
      <field name="standbyNodeId" id="42" type="uint16"/>
      <field name="hasOwnerTold" id="43" type="BooleanType" description="Whether the owner's journal has reported the market to the coordinators"/>
      <field name="hasStandbyTold" id="44" type="BooleanType"/>
    </group>
    <data name="names" id="50" type="namesEncoding"/>
    <data name="files" id="51" type="namesEncoding" description="Concatenated GroupFiles messages"/>
  </sbe:message>
  <!-- 0xA085 -->
  <sbe:message name="FileReport" id="41093" description="Node to coordinators: all files of a market that the node has">
    <field name="correlationId" id="1" type="uint64"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="version" id="3" type="uint64" description="Version of the last report known to the node; if it is not current, or 0, the report is only a query"/>
    <field name="nodeId" id="4" type="uint16"/>
    <field name="cause" id="5" type="FileFate" description="Why the node no longer has the files that this report omits"/>
    <group name="files" id="10" dimensionType="groupSizeEncoding">
      <field name="txid" id="11" type="uint64" description="Last txid whose effect the file includes"/>
      <field name="bytesLength" id="12" type="uint64"/>
      <field name="kind" id="13" type="FileKind"/>
      <field name="sha256" id="14" type="Sha256"/>
    </group>
    <data name="marketName" id="20" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA086 -->
  <sbe:message name="FileAnswer" id="41094" description="Coordinators to node: the result of a FileReport">
    <field name="correlationId" id="1" type="uint64"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="version" id="3" type="uint64" description="Version of the last accepted report"/>
    <field name="held" id="4" type="BooleanType" description="Whether the last accepted report names the same files"/>
    <field name="kept" id="5" type="BooleanType" description="Whether a majority of coordinators has applied the report, so that it cannot be lost"/>
    <field name="taken" id="6" type="BooleanType" description="Whether the report named the version that was current, and was accepted"/>
  </sbe:message>
  <!-- 0xA087 -->
  <sbe:message name="StateRequest" id="41095" description="Requests the state of one coordinator, or the report of one node">
    <data name="endpoint" id="10" type="textEncoding" description="Address and port for the response"/>
  </sbe:message>
  <!-- 0xA088 -->
  <sbe:message name="GroupFiles" id="41096" description="The files that each node has, for a range of markets ordered by id">
    <field name="nextMarketId" id="1" type="uint64" description="First market id of the next range; 0: this is the last range"/>
    <group name="reports" id="10" dimensionType="groupSizeEncoding">
      <field name="marketId" id="11" type="uint64"/>
      <field name="term" id="13" type="uint64" description="Raft term in which the report was accepted"/>
      <field name="position" id="14" type="uint64" description="Log position of the report"/>
      <field name="nodeId" id="15" type="uint16"/>
      <field name="fileCount" id="16" type="uint16" description="Number of elements of the files group that belong to this report"/>
    </group>
    <group name="files" id="20" dimensionType="groupSizeEncoding">
      <field name="txid" id="21" type="uint64"/>
      <field name="bytesLength" id="22" type="uint64"/>
      <field name="kind" id="23" type="FileKind"/>
      <field name="fate" id="24" type="FileFate"/>
      <field name="sha256" id="25" type="Sha256"/>
    </group>
    <data name="names" id="30" type="namesEncoding"/>
  </sbe:message>
  <!-- 0xA089 -->
  <sbe:message name="NodeRemoval" id="41097" description="To the coordinators: a node has been removed permanently">
    <field name="nodeId" id="1" type="uint16"/>
  </sbe:message>
  <!-- 0xA08A -->
  <sbe:message name="NodeRemoved" id="41098" description="The result of a NodeRemoval">
    <field name="nodeId" id="1" type="uint16"/>
    <field name="kept" id="2" type="BooleanType" description="Whether a majority of coordinators has applied the removal, so that it cannot be lost"/>
    <field name="known" id="3" type="BooleanType" description="Whether the node has ever reported its files to the coordinators"/>
    <data name="names" id="10" type="namesEncoding" description="Markets whose replica set includes the node; if there are any, the removal was rejected"/>
  </sbe:message>
  <!-- 0xA08B -->
  <sbe:message name="StatePart" id="41099" description="Response to a StateRequest: one part of a coordinator's GroupState or of a node's report">
    <field name="partOffset" id="1" type="uint32" description="Offset of this part in the whole response"/>
    <field name="wholeLength" id="2" type="uint32"/>
    <field name="current" id="3" type="BooleanType" description="Whether the state includes everything that was committed at the time of the request"/>
    <data name="leaderName" id="10" type="textEncoding" description="The leader, as far as the sender knows; a node sends its own name"/>
    <data name="bytes" id="11" type="namesEncoding"/>
  </sbe:message>
  <!-- 0xA08C -->
  <sbe:message name="StateSecrets" id="41100" description="Precedes the response to a StateRequest: the secrets that the sender accepts">
    <data name="name" id="10" type="textEncoding" description="Name of the sending node or coordinator"/>
    <data name="lines" id="11" type="namesEncoding" description="UTF-8 lines: the id of the secret used for sending, an error message or nothing, and each accepted secret"/>
  </sbe:message>
  <!-- 0xA08D -->
  <sbe:message name="MarketRemoval" id="41101" description="Node to coordinators: markets have been deleted">
    <field name="correlationId" id="1" type="uint64"/>
    <field name="journalId" id="2" type="uint64" description="The sender's journal"/>
    <group name="markets" id="10" dimensionType="groupSizeEncoding">
      <field name="marketId" id="11" type="uint64"/>
    </group>
  </sbe:message>
  <!-- 0xA08E -->
  <sbe:message name="MarketRemoved" id="41102" description="Response to a MarketRemoval">
    <field name="correlationId" id="1" type="uint64"/>
  </sbe:message>
</sbe:messageSchema>
