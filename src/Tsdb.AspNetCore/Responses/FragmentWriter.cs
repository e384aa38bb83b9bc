using System.Buffers;
using System.IO.Hashing;
using System.Numerics;
using System.Runtime.InteropServices;
using Tsdb.AspNetCore.Json;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Model.Placement;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Results;

namespace Tsdb.AspNetCore.Responses;

/// <summary>
/// Writes the series of a refreshed range query for a client that takes gzip. Runs of points that an earlier response had are not formatted and compressed
/// again. Not thread-safe.
/// </summary>
/// <param name="result">The result; it has no histograms, and its steps are whole milliseconds.</param>
/// <param name="times">The result's step timestamps, owned by the caller.</param>
/// <param name="cache">The runs of earlier responses.</param>
/// <param name="tenant">The tenant of the query.</param>
internal sealed class FragmentWriter(QueryResult result, StepTimes times, FragmentCache cache, TenantId tenant)
{
    private const int StepsPerRun = 32;

    private static readonly long HashSeed = Random.Shared.NextInt64(); // so that no one can construct runs with equal hashes

    private readonly long _stepMs = result.StepTimeMs(1) - result.StepTimeMs(0);
    private readonly ArrayBufferWriter<byte> _scratch = new();

    /// <summary>Returns true if a result is likely to repeat earlier responses, and its runs fit the cache.</summary>
    public static bool Suits(QueryResult result, FragmentCache cache) =>
        result is { Statistics.HasCachedSteps: true, StepCount: >= 2 * StepsPerRun } && (long)result.StepCount * result.Series.Count <= cache.MaxPoints
        && result.Series.All(static series => series.Histograms is null);

    /// <summary>Writes a series, with the comma before it.</summary>
    public void Write(JsonOutput output, int index)
    {
        ResultSeries series = result.Series[index];
        KeptColumn column = series.Column;
        int step = column.Presence.NextSet(0);
        Span<byte> time = stackalloc byte[JsonText.MaxTimestampLength];
        SeriesWriter.WriteLabels(output, series, index);
        output.Raw(",\"values\":["u8);
        output.Point(time[..JsonText.FormatTimestamp(result.StepTimeMs(step), time)], column.ValueAt(step++));

        // Runs start at the same times in every refresh.
        int aligned = step + (int)(-((result.StepTimeMs(0) / _stepMs) + step) & (StepsPerRun - 1));
        for (int first = aligned; first < column.Extent.End && first + StepsPerRun <= column.Steps; first = step)
        {
            WritePoints(output, column, step, first);
            if (PresenceOf(column, first) is not 0 and uint presence)
            {
                output.Append(FragmentOf(column, first, presence));
            }

            step = first + StepsPerRun;
        }

        WritePoints(output, column, step, column.Extent.End);
        output.Raw("]}"u8);
    }

    private static uint PresenceOf(KeptColumn column, int first)
    {
        ReadOnlySpan<ulong> words = column.Presence.Words;
        return (uint)(new UInt128(words[(first + StepsPerRun - 1) >> 6], words[first >> 6]) >> (first & 63));
    }

    private GzipFragment FragmentOf(KeptColumn column, int first, uint presence)
    {
        var present = new StepRange(first + BitOperations.TrailingZeroCount(presence), first + StepsPerRun - BitOperations.LeadingZeroCount(presence));
        UInt128 values = XxHash128.HashToUInt128(MemoryMarshal.AsBytes(column.ValuesOf(present)), HashSeed);
        var key = new FragmentCache.Key(tenant, result.StepTimeMs(first), _stepMs, presence, values);
        if (cache.Find(key) is { } known)
        {
            return known;
        }

        _scratch.ResetWrittenCount();
        var text = new JsonText(_scratch);
        WritePoints(text, column, first, first + StepsPerRun);
        text.Commit();
        return cache.Add(key, JsonGzip.CompressFragment(_scratch.WrittenSpan));
    }

    // Each point has a comma before it.
    private void WritePoints(JsonText output, KeptColumn column, int first, int end)
    {
        PresenceBitmap presence = column.Presence;
        for (int step = first; step < end; step++)
        {
            if (presence[step])
            {
                Span<byte> text = output.GetSpan(SeriesWriter.MaxPointBytes);
                int length = times.WritePrefix(step, text);
                output.Advance(length + SeriesWriter.WriteValue(column.ValueAt(step), text[length..]));
            }
        }
    }
}
