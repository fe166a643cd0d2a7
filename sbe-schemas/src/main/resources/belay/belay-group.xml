<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Between nodes and the group that decides which of them may go on alone with a market. All but GroupState are in its log. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.belay.sbe.group" id="5" version="0" semanticVersion="1.0"
                   description="Belay: commands of the group" byteOrder="littleEndian">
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
  <sbe:message name="RightRequest" id="41088" description="Node to group: it wants the right to go on alone with a market, or needs it no more">
    <field name="marketId" id="1" type="uint64"/>
    <field name="version" id="2" type="uint64" description="Of the right, as the node knows it: of another one the node is only told"/>
    <field name="establishedEpoch" id="3" type="uint64" description="Newest one in its journal that was established"/>
    <field name="newestEpoch" id="4" type="uint64" description="Newest one in its journal"/>
    <field name="journalId" id="5" type="uint64" description="Of the node"/>
    <field name="ownerJournalId" id="6" type="uint64" description="Of the established epoch"/>
    <field name="standbyJournalId" id="7" type="uint64" description="Of the established epoch; 0: its owner was alone"/>
    <field name="ownerNodeId" id="8" type="uint16"/>
    <field name="standbyNodeId" id="9" type="uint16"/>
    <field name="nodeId" id="10" type="uint16"/>
    <field name="wish" id="11" type="Wish"/>
    <field name="correlationId" id="12" type="uint64"/>
    <data name="marketName" id="20" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA081 -->
  <sbe:message name="RightAnswer" id="41089" description="Group to node: who has the right now">
    <field name="marketId" id="1" type="uint64"/>
    <field name="version" id="2" type="uint64" description="Grows with each change"/>
    <field name="newestEpoch" id="3" type="uint64" description="Newest one that the holder had in its journal"/>
    <field name="journalId" id="4" type="uint64" description="Of the holder; 0: nobody has it"/>
    <field name="nodeId" id="5" type="uint16" description="Of the holder"/>
    <field name="kept" id="6" type="BooleanType" description="Whether most members have carried it out, so that it cannot be lost"/>
    <field name="known" id="7" type="BooleanType" description="Whether the group knows of the two disks that the request names, or of later ones"/>
    <field name="correlationId" id="8" type="uint64"/>
    <field name="taken" id="9" type="BooleanType" description="Whether the request named the version of then, and was carried out"/>
  </sbe:message>
  <!-- 0xA082 -->
  <sbe:message name="MemberApplied" id="41090" description="Member to group: how far it has carried out the log">
    <field name="term" id="1" type="uint64"/>
    <field name="position" id="2" type="uint64"/>
    <field name="memberId" id="3" type="uint16"/>
  </sbe:message>
  <!-- 0xA083 -->
  <sbe:message name="Mark" id="41091" description="Leader to group: each member says once it has carried this out">
    <field name="markId" id="1" type="uint64"/>
  </sbe:message>
  <!-- 0xA084 -->
  <sbe:message name="GroupState" id="41092" description="All that the group has decided">
    <field name="markId" id="1" type="uint64" description="Of the last Mark"/>
    <field name="markTerm" id="2" type="uint64" description="Where that stands in the log"/>
    <field name="markPosition" id="3" type="uint64"/>
    <field name="timeMs" id="4" type="uint64" description="Latest time that a leader has written into the log"/>
    <group name="members" id="20" dimensionType="groupSizeEncoding">
      <field name="term" id="21" type="uint64"/>
      <field name="position" id="22" type="uint64"/>
      <field name="memberId" id="23" type="uint16"/>
    </group>
    <group name="rights" id="30" dimensionType="groupSizeEncoding">
      <field name="marketId" id="31" type="uint64"/>
      <field name="newestEpoch" id="33" type="uint64"/>
      <field name="journalId" id="34" type="uint64"/>
      <field name="term" id="35" type="uint64" description="Of the log, when it changed last"/>
      <field name="position" id="36" type="uint64" description="In the log, where it changed last"/>
      <field name="sinceMs" id="45" type="uint64" description="Since when the same nodes keep the market"/>
      <field name="nodeId" id="37" type="uint16"/>
      <field name="keptEpoch" id="38" type="uint64" description="In which the next two kept the market"/>
      <field name="ownerJournalId" id="39" type="uint64"/>
      <field name="standbyJournalId" id="40" type="uint64"/>
      <field name="ownerNodeId" id="41" type="uint16"/>
      <field name="standbyNodeId" id="42" type="uint16"/>
      <field name="hasOwnerTold" id="43" type="BooleanType" description="Whether that journal has told the group of the market"/>
      <field name="hasStandbyTold" id="44" type="BooleanType"/>
    </group>
    <data name="names" id="50" type="namesEncoding"/>
    <data name="files" id="51" type="namesEncoding" description="GroupFiles, one behind the other"/>
  </sbe:message>
  <!-- 0xA085 -->
  <sbe:message name="FileReport" id="41093" description="Node to group: all files that it holds of a market">
    <field name="correlationId" id="1" type="uint64"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="version" id="3" type="uint64" description="Of the last report, as the node knows it: with another one, 0 as well, the node is only told"/>
    <field name="nodeId" id="4" type="uint16"/>
    <field name="cause" id="5" type="FileFate" description="Why it does not hold any more what it does not name"/>
    <group name="files" id="10" dimensionType="groupSizeEncoding">
      <field name="txid" id="11" type="uint64" description="Last one whose effect is in the file"/>
      <field name="bytesLength" id="12" type="uint64"/>
      <field name="kind" id="13" type="FileKind"/>
      <field name="sha256" id="14" type="Sha256"/>
    </group>
    <data name="marketName" id="20" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA086 -->
  <sbe:message name="FileAnswer" id="41094" description="Group to node: what it made of a FileReport">
    <field name="correlationId" id="1" type="uint64"/>
    <field name="marketId" id="2" type="uint64"/>
    <field name="version" id="3" type="uint64" description="Of the last report that was taken"/>
    <field name="held" id="4" type="BooleanType" description="Whether that one names the same files"/>
    <field name="kept" id="5" type="BooleanType" description="Whether most members have carried it out, so that it cannot be lost"/>
    <field name="taken" id="6" type="BooleanType" description="Whether the report named the version of then, and was taken"/>
  </sbe:message>
  <!-- 0xA087 -->
  <sbe:message name="StateRequest" id="41095" description="To one member: what does it know?">
    <data name="endpoint" id="10" type="textEncoding" description="Address and port for the answer"/>
  </sbe:message>
  <!-- 0xA088 -->
  <sbe:message name="GroupFiles" id="41096" description="Which node holds which files, for some markets in the order of their ids">
    <field name="nextMarketId" id="1" type="uint64" description="Where the next ones begin; 0: these were the last ones"/>
    <group name="reports" id="10" dimensionType="groupSizeEncoding">
      <field name="marketId" id="11" type="uint64"/>
      <field name="term" id="13" type="uint64" description="Of the log, when it was taken"/>
      <field name="position" id="14" type="uint64" description="In the log, where it was"/>
      <field name="nodeId" id="15" type="uint16"/>
      <field name="fileCount" id="16" type="uint16" description="How many of the files below are its own"/>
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
  <sbe:message name="NodeRemoval" id="41097" description="To the group: a node is gone for good">
    <field name="nodeId" id="1" type="uint16"/>
  </sbe:message>
  <!-- 0xA08A -->
  <sbe:message name="NodeRemoved" id="41098" description="What the group made of a NodeRemoval">
    <field name="nodeId" id="1" type="uint16"/>
    <field name="kept" id="2" type="BooleanType" description="Whether most members have carried it out, so that it cannot be lost"/>
    <field name="known" id="3" type="BooleanType" description="Whether the node has ever told the group of its files"/>
    <data name="names" id="10" type="namesEncoding" description="Of the markets that the node keeps: then nothing was done"/>
  </sbe:message>
  <!-- 0xA08B -->
  <sbe:message name="StatePart" id="41099" description="One member's answer to a StateRequest: a part of its GroupState">
    <field name="partOffset" id="1" type="uint32" description="Where it stands in the whole"/>
    <field name="wholeLength" id="2" type="uint32"/>
    <field name="current" id="3" type="BooleanType" description="Whether that is all that the group had decided when it was asked"/>
    <data name="leaderName" id="10" type="textEncoding" description="Member that leads, as far as this one knows"/>
    <data name="bytes" id="11" type="namesEncoding"/>
  </sbe:message>
  <!-- 0xA08C -->
  <sbe:message name="StateSecrets" id="41100" description="Before the answer to a StateRequest: the secrets that the sender accepts">
    <data name="name" id="10" type="textEncoding" description="Of the node or coordinator that sends it"/>
    <data name="lines" id="11" type="namesEncoding" description="UTF-8: the id that it sends with, a problem, and each accepted secret"/>
  </sbe:message>
</sbe:messageSchema>
