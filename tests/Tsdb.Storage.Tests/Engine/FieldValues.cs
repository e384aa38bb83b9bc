using System.Buffers.Binary;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;

namespace Tsdb.Storage.Tests.Engine;

/// <summary>What a typed series has at one time.</summary>
internal readonly record struct TypedSlot(long? Integer, string? Text);

/// <summary>Writes and reads the strings and exact integers of one typed series.</summary>
internal static class FieldValues
{
    private static readonly LabelSet Series = LabelSet.OfMetric("m_v", (SchemaNames.FieldLabel, "v"));

    public static byte[] Encode(long integer)
    {
        byte[] encoded = [OpaqueValue.SignedTag, .. new byte[sizeof(long)]];
        BinaryPrimitives.WriteInt64LittleEndian(encoded.AsSpan(1), integer);
        return encoded;
    }

    public static byte[] Encode(string text) => [OpaqueValue.TextTag, .. System.Text.Encoding.UTF8.GetBytes(text)];

    public static async Task WriteValuesAsync(this EngineHarness harness, params (long TimeNs, byte[] Encoded)[] samples)
    {
        IAppender appender = harness.Engine.Tenant(TenantId.Default).TypedAppender;
        var batch = new WriteBatch(appender.ShardCount);
        SeriesHandle series = appender.Resolve(Series.Canonical);
        Array.ForEach(samples, sample => batch.AddOpaque(series, sample.TimeNs, sample.Encoded));
        appender.Append(batch);
        await appender.WaitAsync(batch, Durability.Always, CancellationToken.None);
    }

    public static List<(long TimeNs, TypedSlot Slot)> ReadValues(this EngineHarness harness, SeriesSelection? selection = null, bool inRuns = false)
    {
        List<(long, TypedSlot)> read = [];
        using ISeriesCursor cursor = harness.Engine.Tenant(TenantId.Default).TypedSeries.Select(selection ?? new([], TimeRange.All), CancellationToken.None);
        while (cursor.MoveNext())
        {
            IHistogramReader values = cursor.Histograms;
            while (!inRuns && values.MoveNext())
            {
                read.Add((values.TimestampNs, SlotOf(values.Encoded, values.ShadowedInteger)));
            }

            while (inRuns && values.Runs!.MoveNext(long.MinValue))
            {
                OpaqueEntries entries = values.Runs.ReadValues();
                for (int i = 0; i < entries.Numbers.Length; i++)
                {
                    ReadOnlySpan<byte> stored = entries.EntryAt((int)entries.Numbers[i]);
                    read.Add((values.Runs.TimestampsNs[i], SlotOf(ShadowedIntegers.Visible(stored), ShadowedIntegers.Beneath(stored))));
                }
            }
        }

        return read;
    }

    private static TypedSlot SlotOf(ReadOnlySpan<byte> visible, ReadOnlySpan<byte> shadowed) => OpaqueValue.IsInteger(visible)
        ? new TypedSlot(OpaqueValue.Decode(visible).AsInt64(), Text: null)
        : new TypedSlot(shadowed.IsEmpty ? null : OpaqueValue.Decode(shadowed).AsInt64(), OpaqueValue.Decode(visible).AsString());
}
