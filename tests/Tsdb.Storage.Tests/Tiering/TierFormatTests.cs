using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tiering;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Testing.Files;
using Utf8 = System.Text.Encoding;

namespace Tsdb.Storage.Tests.Tiering;

/// <summary>The examples in docs/formats/tier.md#storage-tier.</summary>
public sealed class TierFormatTests
{
    private static readonly UInt128 Digest = new(0x0123456789abcdef, 0xfedcba9876543210);

    private static readonly (string Name, byte[] Written, Func<byte[], byte[]> ReadAndWrite)[] Formats =
    [
        (
            "tiered",
            BlockMetaFile.Encode(BlockMetaFile.Decode(Example(""), "meta.json").Successor(Id('1')) with { Tier = new(Id('2'), [new(0, Digest, 4)]) }),
            bytes => BlockMetaFile.Encode(BlockMetaFile.Decode(bytes, "meta.json"))),
        (
            "holder",
            new HolderFile(Id('3'), "first:/var/lib/tsdb", null, new Dictionary<BlockId, UInt128?> { [Id('2')] = Digest, [Id('4')] = null }).Encode(),
            bytes => HolderFile.Decode(bytes, "holder").Encode()),
        (
            "TIER",
            new TierFile(new TierAddress("s3://metrics/prod", Region: "eu-central-1"))
            {
                Holder = Id('5'),
                Revision = 7,
                Writers = [Id('3')],
                Published = Digest,
                CollectedMs = 1_800_000_000_000,
                Upload = (Id('6'), Id('4')),
            }.Encode(),
            bytes => TierFile.Decode(bytes, "TIER").Encode()),
        (
            "holder with releases",
            (HolderFile.Decode(Example(" holder"), "holder") with
            {
                Grace = TierOptions.DefaultGrace,
                Local = [HeldBlock.Of(BlockMetaFile.Decode(Example(" tiered"), "meta.json"), Id('2'))],
                Released = new Dictionary<BlockId, bool> { [Id('2')] = true },
            }).Encode(),
            bytes => HolderFile.Decode(bytes, "holder").Encode()),
        (
            "TIER with releases",
            (TierFile.Decode(Example(" TIER"), "TIER") with
            {
                Location = "first:/var/lib/tsdb /var/lib/tsdb 1234 1790000000 0",
                Grace = TierOptions.DefaultGrace,
                Mount = "2049 5a1f0c8e",
                RenewedMs = 1_800_000_000_000,
                Former = [Id('7')],
            }).WithReleased([Id('2')], new BlockRelease { Successors = [Id('6')], Since = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000) }).Encode(),
            bytes => TierFile.Decode(bytes, "TIER").Encode()),
        (
            "holder with shards",
            new HolderFile(Id('3'), "first:/var/lib/tsdb", "a", new Dictionary<BlockId, UInt128?>())
            {
                Grace = TierOptions.DefaultGrace,
                Shards = ShardSet.TryParse("0-511,600"),
            }.Encode(),
            bytes => HolderFile.Decode(bytes, "holder").Encode()),
    ];

    [Test]
    public void Example_IsWrittenAndRead_AndIsRejectedIfAltered([Range(0, 5)] int format)
    {
        (string name, byte[] written, Func<byte[], byte[]> readAndWrite) = Formats[format];
        byte[] example = Example($" {name}");

        Assert.That(Utf8.UTF8.GetString(written), Is.EqualTo(Utf8.UTF8.GetString(example)));
        Assert.That(readAndWrite(example), Is.EqualTo(example));
        example[example.Length / 2] ^= 1;
        Assert.That(() => readAndWrite(example), Throws.InstanceOf<CorruptionException>());
    }

    private static BlockId Id(char last) => BlockId.Parse($"01JD8Z7C00ABCDEFGHJKMNPQR{last}");

    private static byte[] Example(string suffix) => Utf8.UTF8.GetBytes(FormatDocument.Fenced($"```json{suffix}\n"));
}
