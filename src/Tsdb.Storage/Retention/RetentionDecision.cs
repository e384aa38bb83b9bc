using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text.Json;
using Tsdb.Model.Placement;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Records;
using Tsdb.Storage.State;

namespace Tsdb.Storage.Retention;

/// <summary>What a primary allowed retention to remove at one instant. Part of the file formats (docs/formats/state-records.md#retention-decisions).</summary>
/// <param name="Policy">Its limits, with a clock that stands at that instant.</param>
/// <param name="Grace">Its grace periods.</param>
/// <param name="Now">The time that their deadlines are compared with.</param>
/// <param name="MaxBytes">The size that its size limit leaves to the blocks.</param>
/// <param name="OversizeThroughNs">The size limit removes no block that ends later.</param>
internal sealed record RetentionDecision(RemovalPolicy Policy, GracePeriods Grace, DateTimeOffset Now, long MaxBytes, long OversizeThroughNs)
{
    private const string Source = "a retention decision";

    /// <summary>The record that completes a decision, without a value.</summary>
    public static StateRecord Head { get; } = new(StateKind.Retention, TenantId.Default, [], null) { Shard = null };

    public static RetentionDecision None { get; } =
        new(RemovalPolicy.At(DateTimeOffset.UnixEpoch, [], []), new GracePeriods(default, null, null), default, long.MaxValue, long.MinValue);

    public bool HasLimits => !Policy.Limits.IsEmpty || MaxBytes < long.MaxValue || OversizeThroughNs > long.MinValue;

    public static RetentionDecision Read(byte[] head, IEnumerable<StateRecord> records) => ChecksummedJson.Decode(head, Source, root =>
    {
        RetentionFile[] scopes = [.. records.Where(record => record.Key.Length > 0).Select(record => RetentionFile.Decode(record.Value, Source))];
        return new RetentionDecision(
            RemovalPolicy.At(
                root.GetProperty("time").GetDateTimeOffset(),
                scopes.SelectMany(scope => scope.Limits).ToImmutableDictionary(),
                [.. scopes.SelectMany(scope => scope.Former).OrderBy(former => former.Since)]),
            new GracePeriods(Period("graceNs") ?? default, Period("tierGraceNs"), Period("tierAfterNs")),
            root.GetProperty("now").GetDateTimeOffset(),
            root.GetProperty("maxBytes").GetInt64(),
            root.GetProperty("oversizeThroughNs").GetInt64());

        TimeSpan? Period(string name) => RetentionFile.ReadPeriod(root, name);
    });

    /// <summary>Counts the grace periods that still protect a block.</summary>
    public int CountRunning(BlockMeta block) => Policy.Former.Length - Policy.CountEnded(block, Grace, Now);

    public ExpiryHorizons Of(BlockMeta block) => Policy.After(Policy.CountEnded(block, Grace, Now));

    /// <summary>Returns a record for each scope, which stays the same while its limits do, and then the head.</summary>
    /// <param name="previous">The last head. Each differs from it, so that it is logged.</param>
    public IEnumerable<StateRecord> ToRecords(byte[]? previous)
    {
        ILookup<RetentionScope, FormerLimit> former = Policy.Former.ToLookup(limit => limit.Scope);
        foreach (KeyValuePair<RetentionScope, RetentionLimit> limit in Policy.Limits)
        {
            byte[] value = new RetentionFile(DateTimeOffset.UnixEpoch, ImmutableDictionary.CreateRange([limit]), [.. former[limit.Key]]).Encode();
            yield return Head with { Key = XxHash128.Hash(RetentionFile.KeyOf(limit.Key)), Value = value };
        }

        yield return Head with { Value = ChecksummedJson.Encode(WriteHead) };

        void WriteHead(Utf8JsonWriter json)
        {
            json.WriteNumber("previous", XxHash32.HashToUInt32(previous));
            json.WriteString("time", Policy.Time.UtcDateTime);
            json.WriteString("now", Now.UtcDateTime);
            RetentionFile.Write(json, Grace.Local, "graceNs");
            RetentionFile.Write(json, Grace.Tiered, "tierGraceNs");
            RetentionFile.Write(json, Grace.TierAfter, "tierAfterNs");
            json.WriteNumber("maxBytes", MaxBytes);
            json.WriteNumber("oversizeThroughNs", OversizeThroughNs);
        }
    }
}
