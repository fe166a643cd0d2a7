<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- Messages between the processes that transfer files, and the formats that they store. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.belay.sbe.files" id="6" version="0" semanticVersion="1.0"
                   description="Belay: files and segments" byteOrder="littleEndian">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="bytesEncoding">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="textEncoding">
      <type name="length" primitiveType="uint32" maxValue="65535"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <type name="Sha256" primitiveType="uint8" length="32"/>
    <enum name="BooleanType" encodingType="uint8">
      <validValue name="F">0</validValue>
      <validValue name="T">1</validValue>
    </enum>
    <enum name="PullKind" encodingType="uint8">
      <validValue name="FILE">0</validValue>
      <validValue name="ANNOUNCEMENTS">1</validValue>
      <validValue name="OBJECT">2</validValue>
      <validValue name="LISTING">3</validValue>
    </enum>
    <enum name="PullCode" encodingType="uint8">
      <validValue name="OK">0</validValue>
      <validValue name="NOT_HERE">1</validValue>
      <validValue name="BAD_OFFSET">2</validValue>
      <validValue name="FAILED">3</validValue>
    </enum>
  </types>
  <!-- 0xA070 -->
  <sbe:message name="PullRequest" id="41072" description="Requests a file from a peer, or the next part of one">
    <field name="asker" id="1" type="uint64" description="Random id of the requester, which fetches one file at a time"/>
    <field name="fetch" id="2" type="uint64" description="Number of the fetch, counted by the requester"/>
    <field name="session" id="3" type="uint64" description="A new session restarts sending at chunkOffset; the same session advances the window"/>
    <field name="chunkOffset" id="4" type="uint64" description="Offset before which the requester has all bytes"/>
    <field name="rangeOffset" id="5" type="uint64" description="OBJECT: start of the requested range"/>
    <field name="length" id="6" type="uint64" description="FILE: length of the file; OBJECT: maximum length of the range"/>
    <field name="chunkLengthMax" id="7" type="uint32"/>
    <field name="windowLength" id="8" type="uint32"/>
    <field name="kind" id="9" type="PullKind"/>
    <field name="sha256" id="10" type="Sha256" description="FILE: digest of the file"/>
    <data name="endpoint" id="30" type="textEncoding"/>
    <data name="name" id="31" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA071 -->
  <sbe:message name="PullResponse" id="41073" description="One chunk, or an error code">
    <field name="code" id="1" type="PullCode"/>
    <field name="asker" id="2" type="uint64"/>
    <field name="session" id="3" type="uint64"/>
    <field name="chunkOffset" id="4" type="uint64"/>
    <field name="totalLength" id="5" type="uint64"/>
    <data name="bytes" id="30" type="bytesEncoding"/>
  </sbe:message>
  <!-- 0xA072 -->
  <sbe:message name="FileAnnouncement" id="41074" description="Publishes a file; the payload of a frame in the files market">
    <field name="length" id="1" type="uint64"/>
    <field name="sha256" id="2" type="Sha256"/>
    <field name="removed" id="3" type="BooleanType"/>
    <data name="name" id="30" type="textEncoding"/>
    <data name="origin" id="31" type="textEncoding"/>
  </sbe:message>
  <!-- 0xA073 -->
  <sbe:message name="SegmentHead" id="41075" description="Header of a segment in the cold tier">
    <field name="marketId" id="1" type="uint64"/>
    <field name="previousEpoch" id="2" type="uint64" description="Epoch of the entry before the segment's first entry"/>
    <field name="firstPosition" id="3" type="uint64"/>
    <field name="lastPosition" id="4" type="uint64"/>
    <field name="lastEpoch" id="5" type="uint64"/>
    <field name="txidBefore" id="6" type="uint64" description="Txid of the last frame before the segment's first entry"/>
    <field name="lastTxid" id="7" type="uint64"/>
    <field name="firstHlc" id="8" type="uint64"/>
    <field name="crc32c" id="9" type="uint32" description="Checksum, at the same offset as in an entry"/>
    <field name="lastHlc" id="10" type="uint64"/>
    <field name="entriesLength" id="11" type="uint64" description="Total length of the length-prefixed entries, uncompressed"/>
    <field name="sha256" id="12" type="Sha256" description="Digest of the length-prefixed entries, uncompressed"/>
  </sbe:message>
</sbe:messageSchema>
