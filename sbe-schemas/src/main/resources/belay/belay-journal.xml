<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- The messages that a journal's files contain in addition to the entries of the WAL. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.belay.sbe.journal" id="2" version="0" semanticVersion="1.0"
                   description="Belay: journal files" byteOrder="littleEndian">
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
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="textEncoding">
      <type name="length" primitiveType="uint32" maxValue="65535"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <enum name="BooleanType" encodingType="uint8">
      <validValue name="F">0</validValue>
      <validValue name="T">1</validValue>
    </enum>
    <enum name="Alone" encodingType="uint8">
      <validValue name="NONE">0</validValue>
      <validValue name="OWNER">1</validValue>
      <validValue name="STANDBY">2</validValue>
      <validValue name="ARBITER">3</validValue>
    </enum>
    <type name="Sha256" primitiveType="uint8" length="32"/>
  </types>
  <!-- 0xA040 -->
  <sbe:message name="CycleHeader" id="41024" description="First record of each cycle file: the journal id, the format version and the schema of its entries">
    <field name="journalId" id="1" type="uint64"/>
    <field name="formatVersion" id="2" type="uint32"/>
    <field name="cycle" id="3" type="uint32"/>
    <field name="firstSequence" id="4" type="uint64"/>
    <field name="createdMs" id="5" type="int64"/>
    <data name="walIr" id="20" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA041 -->
  <sbe:message name="CycleSummary" id="41025" description="Accompanies each sealed cycle file: its index, its manifest entry and the values that belay verify checks">
    <field name="journalId" id="1" type="uint64"/>
    <field name="formatVersion" id="2" type="uint32"/>
    <field name="cycle" id="3" type="uint32"/>
    <field name="firstSequence" id="4" type="uint64"/>
    <field name="lastSequence" id="5" type="uint64"/>
    <field name="bytesLength" id="6" type="uint64"/>
    <field name="sealedMs" id="7" type="int64"/>
    <field name="sha256" id="8" type="Sha256"/>
    <field name="crc32c" id="9" type="uint32"/>
    <group name="markets" id="20" dimensionType="groupSizeEncoding">
      <field name="marketId" id="21" type="uint64"/>
      <field name="firstPosition" id="22" type="uint64"/>
      <field name="lastPosition" id="23" type="uint64"/>
      <field name="firstTxid" id="24" type="uint64"/>
      <field name="lastTxid" id="25" type="uint64"/>
      <field name="lastEpoch" id="26" type="uint64"/>
      <field name="committedTxid" id="27" type="uint64"/>
      <field name="lastHlc" id="28" type="uint64"/>
      <field name="entries" id="29" type="uint64"/>
      <field name="highestEpoch" id="30" type="uint64"/>
      <field name="ceiling" id="31" type="uint64" description="Highest clock ceiling so far, in Unix milliseconds; 0: none"/>
      <field name="basePosition" id="32" type="uint64" description="Position after which this journal's history continues from a snapshot; 0: it starts at the first entry"/>
      <field name="baseTxid" id="33" type="uint64" description="Txid of the last frame at or before basePosition"/>
    </group>
    <group name="chains" id="40" dimensionType="groupSizeEncoding">
      <field name="marketId" id="41" type="uint64"/>
      <field name="epoch" id="42" type="uint64"/>
      <field name="position" id="43" type="uint64"/>
      <field name="firstTxid" id="44" type="uint64"/>
      <field name="established" id="45" type="BooleanType"/>
      <field name="ownerJournalId" id="46" type="uint64"/>
      <field name="standbyJournalId" id="47" type="uint64"/>
      <field name="ownerNodeId" id="48" type="uint16"/>
      <field name="standbyNodeId" id="49" type="uint16"/>
      <field name="w" id="50" type="uint8"/>
      <field name="alone" id="51" type="Alone" description="Which node may run degraded, at W=1"/>
    </group>
  </sbe:message>
  <!-- 0xA042 -->
  <sbe:message name="ClientWindows" id="41026" description="Header of a .clients file, which holds the deduplication tables as of the end of a sealed cycle">
    <field name="journalId" id="1" type="uint64"/>
    <field name="formatVersion" id="2" type="uint32"/>
    <field name="cycle" id="3" type="uint32"/>
    <field name="lastSequence" id="4" type="uint64"/>
    <field name="markets" id="5" type="uint32" description="Number of MarketClients messages that follow"/>
    <field name="crc32c" id="6" type="uint32"/>
  </sbe:message>
  <!-- 0xA043 -->
  <sbe:message name="MarketClients" id="41027" description="The deduplication table of one market">
    <field name="marketId" id="1" type="uint64"/>
    <field name="forgottenIncarnation" id="2" type="uint64" description="Highest incarnation of the clients evicted from the table; 0: none"/>
    <field name="crc32c" id="3" type="uint32"/>
    <field name="forgetful" id="4" type="BooleanType" description="Whether a client that is not in the table may have appended"/>
    <data name="clients" id="20" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA044 -->
  <sbe:message name="SnapshotHead" id="41028" description="Header of each snapshot file: the state that a standby needs in addition to the application's data">
    <field name="marketId" id="1" type="uint64"/>
    <field name="txid" id="2" type="uint64" description="Last txid whose effect the snapshot includes"/>
    <field name="position" id="3" type="uint64"/>
    <field name="epoch" id="4" type="uint64"/>
    <field name="highestEpoch" id="5" type="uint64"/>
    <field name="committedTxid" id="6" type="uint64"/>
    <field name="lastHlc" id="7" type="uint64"/>
    <field name="ceiling" id="8" type="uint64" description="Highest clock ceiling so far, in Unix milliseconds; 0: none"/>
    <field name="journalId" id="9" type="uint64" description="Journal of the node that first stored the snapshot"/>
    <field name="storedMs" id="10" type="int64"/>
    <field name="bytesLength" id="11" type="uint64" description="Length of the application's data in bytes"/>
    <field name="formatVersion" id="12" type="uint32"/>
    <field name="crc32c" id="13" type="uint32" description="Checksum of the header, computed with this field set to 0"/>
    <field name="sha256" id="14" type="Sha256" description="Digest of the application's data"/>
    <group name="chain" id="20" dimensionType="groupSizeEncoding">
      <field name="epoch" id="21" type="uint64"/>
      <field name="position" id="22" type="uint64"/>
      <field name="firstTxid" id="23" type="uint64"/>
      <field name="established" id="24" type="BooleanType"/>
      <field name="ownerJournalId" id="25" type="uint64"/>
      <field name="standbyJournalId" id="26" type="uint64"/>
      <field name="ownerNodeId" id="27" type="uint16"/>
      <field name="standbyNodeId" id="28" type="uint16"/>
      <field name="w" id="29" type="uint8"/>
      <field name="alone" id="30" type="Alone" description="Which node may run degraded, at W=1"/>
    </group>
    <data name="clients" id="40" type="bytesEncoding"/>
  </sbe:message>
</sbe:messageSchema>
