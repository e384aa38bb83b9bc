using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Responses;
using Tsdb.Embedded.Charts.Points;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Model.Time;
using Tsdb.Query.Histograms;

namespace Tsdb.AspNetCore.Endpoints.Charts;

/// <summary>Writes the response of <c>/api/v1/chart</c>. A member that is false or empty is left out.</summary>
internal static class ChartWriter
{
    private const int TableBytesPerFlush = 256 << 10;

    public static async Task WriteAsync(HttpContext context, ChartRequest request, Chart chart, RunningQuery running)
    {
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{\"step\":"u8);
        output.Integer(chart.StepMs ?? request.Period.StepMs);
        output.Raw(",\"rowCount\":"u8);
        output.Integer(chart.RowCount);
        output.Raw(chart.UsesRange ? ",\"usesRange\":true"u8 : ""u8);
        output.Raw(chart.HasTime ? ""u8 : ",\"lacksTime\":true"u8);
        output.Raw(chart.IsTruncated ? ",\"isTruncated\":true"u8 : ""u8);
        output.Raw(chart.LacksRows ? ",\"lacksRows\":true"u8 : ""u8);
        output.Raw(chart.IsPerStep ? ",\"isPerStep\":true"u8 : ""u8);
        output.Raw(chart.IsFiltered ? ",\"isFiltered\":true"u8 : ""u8);
        output.Raw(chart.AreDates switch { true => ",\"areDates\":true"u8, false => ",\"areDates\":false"u8, null => ""u8 });
        output.Raw(",\"columns\":"u8);
        output.Texts(chart.Columns);
        output.Raw(",\"titles\":"u8);
        output.Texts(chart.Titles);
        output.Raw(",\"series\":["u8);
        for (int i = 0; i < chart.Series.Count; i++)
        {
            output.Raw(i > 0 ? ",{\"labels\":"u8 : "{\"labels\":"u8);
            WriteFacts(output, chart.Series[i], request.Reduction);
            if (request.Form != ChartForm.Figures)
            {
                WritePoints(output, chart.Series[i], i > 0 ? chart.Series[i - 1] : null);
            }

            output.Raw("}"u8);
            await output.FlushIfLargeAsync(running.Stop);
        }

        output.Raw(chart.Tables.IsEmpty ? "]"u8 : "],\"tables\":"u8);
        for (int at = 0; at < chart.Tables.Length; at += TableBytesPerFlush)
        {
            output.Raw(chart.Tables.Span.Slice(at, Math.Min(TableBytesPerFlush, chart.Tables.Length - at)));
            await output.FlushIfLargeAsync(running.Stop);
        }

        output.Raw("}"u8);
        await Envelope.EndAsync(output, chart.Warnings, chart.Infos, running.Stop);
    }

    private static void WriteFacts(JsonOutput output, ChartSeries series, Reduction reduction)
    {
        ChartValues.WriteLabels(output, series.Labels);
        WriteText(output, ",\"measurement\":"u8, series.Measurement);
        WriteText(output, ",\"column\":"u8, series.Column);
        WriteText(output, ",\"text\":"u8, series.Text);
        output.Raw(series.IsOfSamples ? ",\"isOfSamples\":true"u8 : ""u8);
        output.Raw(series.AddsUp ? ",\"addsUp\":true"u8 : ""u8);
        output.Raw(",\"cadence\":"u8);
        output.Integer(Timestamps.ToMilliseconds(series.CadenceNs));
        if (series.Latest is var (timeNs, isOverdue))
        {
            output.Raw(",\"latest\":{\"time\":"u8);
            output.Integer(Timestamps.ToMilliseconds(timeNs));
            output.Raw(isOverdue ? ",\"isOverdue\":true}"u8 : ",\"isOverdue\":false}"u8);
        }

        output.Raw(",\"figures\":{\"count\":"u8);
        output.Integer(series.Figures.Count);
        Write(",\"sum\":"u8, Reduction.Sum);
        Write(",\"mean\":"u8, Reduction.Mean);
        Write(",\"min\":"u8, Reduction.Min);
        Write(",\"max\":"u8, Reduction.Max);
        Write(",\"first\":"u8, Reduction.First);
        Write(",\"last\":"u8, Reduction.Last);
        Write(",\"reduced\":"u8, reduction);
        output.Raw("}"u8);

        void Write(ReadOnlySpan<byte> member, Reduction figure)
        {
            output.Raw(member);
            ChartValues.WriteNumber(output, series.Figures.Of(figure));
        }
    }

    // Most series of a chart have the same times, which only the first of them lists.
    private static void WritePoints(JsonOutput output, ChartSeries series, ChartSeries? before)
    {
        if (before is null || !series.TimesNs.SequenceEqual(before.TimesNs) || !series.EndsNs.AsSpan().SequenceEqual(before.EndsNs))
        {
            output.Raw(",\"times\":"u8);
            output.Items(series.TimesNs, WriteTime);
            if (series.EndsNs is { } endsNs)
            {
                output.Raw(",\"ends\":"u8);
                output.Items(endsNs, WriteTime);
            }
        }

        output.Raw(series.IsThinned ? ",\"isThinned\":true,\"values\":"u8 : ",\"values\":"u8);
        output.Items(series.Values, ChartValues.WriteNumber);
        if (series.Gaps is not [])
        {
            output.Raw(",\"gaps\":"u8);
            output.Items(series.Gaps, static (own, point) => own.Integer(point));
        }

        if (series.Histograms is not [])
        {
            List<BucketSpan> buckets = [];
            output.Raw(",\"histograms\":"u8);
            output.Items(series.Histograms, (own, histogram) =>
            {
                own.Raw("["u8);
                own.Integer(histogram.Point);
                own.Raw(","u8);
                HistogramPoints.WriteHistogram(own, histogram.Value, buckets);
                own.Raw("]"u8);
            });
        }
    }

    private static void WriteTime(JsonOutput output, long timeNs) => output.Integer(Timestamps.ToMilliseconds(timeNs));

    private static void WriteText(JsonOutput output, ReadOnlySpan<byte> member, string? text)
    {
        if (text is not null)
        {
            output.Raw(member);
            output.Text(text);
        }
    }
}
