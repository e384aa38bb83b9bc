using System.Runtime.CompilerServices;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Query.Results;

namespace Tsdb.AspNetCore.Responses;

/// <summary>
/// Writes the series of one result, <c>{"metric":{…},"values":[[1700000000,"1.5"],…]}</c>, with the commas between them. Safe for concurrent use.
/// </summary>
/// <param name="result">The result.</param>
/// <param name="times">The result's step timestamps, owned by the caller.</param>
/// <param name="isVector">True to write a single <c>value</c> per series.</param>
internal sealed class SeriesWriter(QueryResult result, StepTimes times, bool isVector)
{
    /// <summary>The space that writing a point needs.</summary>
    public const int MaxPointBytes = StepTimes.PrefixBytes + PrometheusNumber.MaxLength + 2;

    /// <summary>Writes the start of a series, up to its points.</summary>
    public static void WriteLabels(JsonText output, ResultSeries series, int index)
    {
        output.Raw(index == 0 ? "{\"metric\":"u8 : ",{\"metric\":"u8);
        LabelsWriter.Write(output, series.Labels.Canonical);
    }

    /// <summary>Writes what follows the prefix of a point, and returns its length.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int WriteValue(double value, Span<byte> text)
    {
        PrometheusNumber.TryFormat(value, text, out int digits);
        text[digits] = (byte)'"';
        text[digits + 1] = (byte)']';
        return digits + 2;
    }

    /// <summary>Writes a range of series.</summary>
    /// <param name="output">The destination.</param>
    /// <param name="first">The index of the first series.</param>
    /// <param name="end">The exclusive end index.</param>
    public void Write(JsonText output, int first, int end)
    {
        for (int i = first; i < end; i++)
        {
            ResultSeries series = result.Series[i];
            WriteLabels(output, series, i);
            if (series.Histograms is not null)
            {
                WriteMixed(output, series);
                continue;
            }

            output.Raw(isVector ? ",\"value\":"u8 : ",\"values\":["u8);
            WritePoints(output, series);
            output.Raw(isVector ? "}"u8 : "]}"u8);
        }
    }

    private void WriteMixed(JsonText output, ResultSeries series)
    {
        if (isVector)
        {
            HistogramPoints.WriteOne(output, series);
        }
        else
        {
            HistogramPoints.WriteAll(output, series);
        }

        output.Raw("}"u8);
    }

    private void WritePoints(JsonText output, ResultSeries series)
    {
        Span<byte> buffer = output.GetSpan(MaxPointBytes);
        int used = 0;
        bool isFirst = true;
        foreach (ResultPoint point in series)
        {
            if (buffer.Length - used < MaxPointBytes)
            {
                output.Advance(used);
                buffer = output.GetSpan(MaxPointBytes);
                used = 0;
            }

            Span<byte> text = buffer[used..];
            int length = times.WritePrefix(point, text);
            if (isFirst)
            {
                text[1..length].CopyTo(text); // overwrites the comma
                length--;
                isFirst = false;
            }

            used += length + WriteValue(point.Value, text[length..]);
        }

        output.Advance(used);
    }
}
