using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Queries;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Query.Results;

namespace Tsdb.AspNetCore.Responses;

/// <summary>Streams query results in the format of the Prometheus HTTP API.</summary>
internal static class QueryResultWriter
{
    /// <summary>Writes a result as the response.</summary>
    /// <param name="context">The request.</param>
    /// <param name="result">The result. Disposed before the end of the response is sent, so its resources are free when the client has the response.</param>
    /// <param name="includeStats">Whether to include query statistics.</param>
    /// <param name="query">The query. It may be canceled during writing, and its threads share the work.</param>
    /// <param name="fragments">Parts of earlier responses to range queries; null to use none.</param>
    public static async Task WriteAsync(HttpContext context, QueryResult result, bool includeStats, RunningQuery query, FragmentCache? fragments = null)
    {
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{\"resultType\":"u8);
        switch (result.Kind)
        {
            case QueryResultKind.Scalar:
                output.Raw("\"scalar\",\"result\":"u8);
                WriteScalar(output, result);
                break;
            case QueryResultKind.String:
                output.Raw("\"string\",\"result\":["u8);
                output.Timestamp(result.StepTimeMs(0));
                output.Raw(","u8);
                output.Text(result.Text);
                output.Raw("]"u8);
                break;
            case QueryResultKind.Vector:
                output.Raw("\"vector\",\"result\":"u8);
                await WriteSeriesAsync(output, result, isVector: true, query);
                break;
            default:
                output.Raw("\"matrix\",\"result\":"u8);
                await (fragments is not null && FragmentWriter.Suits(result, fragments) && output.TakesFragments
                    ? WriteFragmentsAsync(output, result, fragments, query)
                    : WriteSeriesAsync(output, result, isVector: false, query));
                break;
        }

        if (includeStats)
        {
            WriteStatistics(output, result.Statistics, query);
        }

        output.Raw("}"u8);
        IReadOnlyList<string> warnings = result.IsTruncated ? [.. result.Warnings, .. Envelope.TruncatedWarning] : result.Warnings;
        IReadOnlyList<string> infos = result.Infos;
        result.Dispose();
        await Envelope.EndAsync(output, warnings, infos, query.Stop);
    }

    private static void WriteScalar(JsonOutput output, QueryResult result)
    {
        Span<byte> time = stackalloc byte[JsonText.MaxTimestampLength];
        output.Point(time[..JsonText.FormatTimestamp(result.StepTimeMs(0), time)], result.Scalar);
    }

    private static async Task WriteSeriesAsync(JsonOutput output, QueryResult result, bool isVector, RunningQuery query)
    {
        output.Raw("["u8);
        if (result.Series.Count > 0)
        {
            using var times = new StepTimes(result);
            var series = new SeriesWriter(result, times, isVector);
            await SharedWriting.WriteAsync(series, result.Series.Count, result.Series[0].PointCount, output, query);
        }

        output.Raw("]"u8);
    }

    private static async Task WriteFragmentsAsync(JsonOutput output, QueryResult result, FragmentCache fragments, RunningQuery query)
    {
        using var times = new StepTimes(result);
        var series = new FragmentWriter(result, times, fragments, query.Description.Tenant?.Id ?? default);
        output.Raw("["u8);
        for (int i = 0; i < result.Series.Count; i++)
        {
            series.Write(output, i);
            await output.FlushIfLargeAsync(query.Stop);
        }

        output.Raw("]"u8);
    }

    private static void WriteStatistics(JsonOutput output, QueryStatistics statistics, RunningQuery query)
    {
        TimeSpan evaluation = query.EvaluationTime - statistics.PlanningTime;
        output.Raw(",\"stats\":{\"timings\":{\"evalTotalTime\":"u8);
        WriteSeconds(output, query.EvaluationTime);
        output.Raw(",\"resultSortTime\":0,\"queryPreparationTime\":"u8); // series are sorted as they are evaluated
        WriteSeconds(output, statistics.PlanningTime);
        output.Raw(",\"innerEvalTime\":"u8);
        WriteSeconds(output, evaluation > TimeSpan.Zero ? evaluation : TimeSpan.Zero);
        output.Raw(",\"execQueueTime\":"u8);
        WriteSeconds(output, query.QueueTime);
        output.Raw(",\"execTotalTime\":"u8);
        WriteSeconds(output, query.QueueTime + query.EvaluationTime);
        output.Raw("},\"samples\":{\"totalQueryableSamples\":"u8);
        output.Integer(statistics.SamplesRead);
        output.Raw(",\"peakSamples\":"u8);
        output.Integer(statistics.PeakSamples);
        output.Raw("}}"u8);
    }

    private static void WriteSeconds(JsonOutput output, TimeSpan time)
    {
        Span<byte> seconds = stackalloc byte[PrometheusNumber.MaxLength];
        PrometheusNumber.TryFormat(time.TotalSeconds, seconds, out int length);
        output.Raw(seconds[..length]);
    }
}
