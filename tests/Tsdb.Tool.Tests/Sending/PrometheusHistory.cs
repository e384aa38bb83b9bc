using System.Net.Http.Headers;
using Google.Protobuf;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Testing.RemoteRead;
using Tsdb.Testing.RemoteWrite;
using Tsdb.Testing.RemoteWrite.V1;

namespace Tsdb.Tool.Tests.Sending;

/// <summary>Several hours of samples of every type, sent to Prometheus by remote write.</summary>
internal static class PrometheusHistory
{
    /// <summary>The first sample's time in milliseconds.</summary>
    public const long StartMs = 1_700_000_000_000;

    private const int Steps = 600;
    private const int StepMs = 15_000;

    /// <summary>Sends all samples in time slices, followed by out-of-order samples.</summary>
    public static async Task SendAsync(HttpClient client)
    {
        const int Slice = 20;
        for (int step = 0; step < Steps; step += Slice)
        {
            await PostAsync(client, SliceOf(step, Slice));
        }

        (long, double)[] late = [.. Enumerable.Range(300, 200).Select(i => (TimeOf(i) + 7_000, (double)i))];
        await PostAsync(client, new V1Message().Series(late, ("__name__", "floats"), ("host", "a")).Request);
    }

    /// <summary>Reads all samples by remote read, one per line, in the format of <see cref="StoredSamples"/>.</summary>
    public static async Task<List<string>> ExportAsync(HttpClient client)
    {
        var query = new Testing.RemoteRead.Query { StartTimestampMs = 0, EndTimestampMs = long.MaxValue / 4 };
        query.Matchers.Add(new LabelMatcher { Type = LabelMatcher.Types.Type.Neq, Name = "__name__", Value = "" });
        using var content = new ByteArrayContent(SnappyBlock.Encode(new ReadRequest { Queries = { query } }.ToByteArray()));
        content.Headers.ContentType = MediaTypeHeaderValue.Parse("application/x-protobuf");
        content.Headers.ContentEncoding.Add("snappy");
        using HttpResponseMessage response = await client.PostAsync("/api/v1/read", content);
        byte[] body = await response.Content.ReadAsByteArrayAsync();
        ReadResponse result = ReadResponse.Parser.ParseFrom(Snappier.Snappy.DecompressToArray(body));
        var lines = new List<string>();
        foreach (TimeSeries series in result.Results.Single().Timeseries)
        {
            string labels = string.Join(",", series.Labels.Select(label => $"{label.Name}={label.Value}"));
            lines.AddRange(series.Samples.Select(sample => $"{labels} {StoredSamples.Text(sample.Value)} {sample.Timestamp}"));
            lines.AddRange(series.Histograms.Select(histogram =>
                $"{labels} count {StoredSamples.Text(CountOf(histogram))} sum {StoredSamples.Text(histogram.Sum)} {histogram.Timestamp}"));
        }

        return lines;
    }

    /// <summary>Returns the timestamp of a step in milliseconds.</summary>
    public static long TimeOf(int step) => StartMs + ((long)step * StepMs);

    private static double CountOf(Histogram histogram) =>
        histogram.CountCase == Histogram.CountOneofCase.CountFloat ? histogram.CountFloat : histogram.CountInt;

    private static WriteRequest SliceOf(int first, int count)
    {
        IEnumerable<int> steps = Enumerable.Range(first, count);
        var message = new V1Message();
        message.Series([.. steps.Select(i => (TimeOf(i), ValueAt(i)))], ("__name__", "floats"), ("host", "a"));
        message.Series([.. steps.Select(i => (TimeOf(i) + 3, (double)(i * i)))], ("__name__", "floats"), ("host", "b"));
        message.Series([.. steps.Select(i => (TimeOf(i), 1.5))], ("__name__", "gone"), ("host", "ü"));
        WriteRequest request = message.Request;
        request.Timeseries.Add(Histograms("integers", steps, i => Integer(i, Histogram.Types.ResetHint.Unknown)));
        request.Timeseries.Add(Histograms("gauges", steps, i => Integer((i * 7) % 50, Histogram.Types.ResetHint.Gauge)));
        request.Timeseries.Add(Histograms("doubles", steps, Double));
        request.Timeseries.Add(Histograms("custom", steps, Custom));
        return request;
    }

    private static double ValueAt(int step) => (step % 50) switch
    {
        7 => double.NaN,
        8 => double.PositiveInfinity,
        9 => double.NegativeInfinity,
        10 => BitConverter.UInt64BitsToDouble(0x7ff0000000000002),
        11 => -0.0,
        _ => Math.Sqrt(step),
    };

    private static TimeSeries Histograms(string name, IEnumerable<int> steps, Func<int, Histogram> create)
    {
        var series = new TimeSeries { Labels = { new Label { Name = "__name__", Value = name } } };
        foreach (int step in steps)
        {
            Histogram histogram = create(step);
            histogram.Timestamp = TimeOf(step);
            series.Histograms.Add(histogram);
        }

        return series;
    }

    private static Histogram Integer(int i, Histogram.Types.ResetHint hint) => new()
    {
        CountInt = (ulong)((6 * i) + 7),
        Sum = i * 1.25,
        Schema = 2,
        ZeroThreshold = i < 300 ? 0.001 : Math.Pow(2, -128),
        ZeroCountInt = (ulong)i + 1,
        ResetHint = hint,
        PositiveSpans = { new BucketSpan { Offset = -2, Length = 2 }, new BucketSpan { Offset = 300, Length = 1 } },
        PositiveDeltas = { i + 1, 1, -1 },
        NegativeSpans = { new BucketSpan { Offset = 0, Length = 1 } },
        NegativeDeltas = { (2 * i) + 2 },
    };

    private static Histogram Double(int i) => new()
    {
        CountFloat = i + 3.5,
        Sum = i % 100 == 99 ? BitConverter.UInt64BitsToDouble(0x7ff0000000000002) : -i,
        Schema = 1,
        ZeroCountFloat = 0.25,
        PositiveSpans = { new BucketSpan { Offset = 0, Length = 2 } },
        PositiveCounts = { 1.25 + i, 2 },
    };

    private static Histogram Custom(int i) => new()
    {
        CountInt = (ulong)(i + 3),
        Sum = i,
        Schema = -53,
        CustomValues = { 0.1234567, 1, 2.5 },
        PositiveSpans = { new BucketSpan { Offset = 0, Length = 2 } },
        PositiveDeltas = { i + 1, 1 - i },
    };

    private static async Task PostAsync(HttpClient client, WriteRequest request)
    {
        using var content = new ByteArrayContent(SnappyBlock.Encode(request.ToByteArray()));
        content.Headers.ContentType = MediaTypeHeaderValue.Parse("application/x-protobuf");
        content.Headers.ContentEncoding.Add("snappy");
        using HttpResponseMessage response = await client.PostAsync("/api/v1/write", content);
        Assert.That((int)response.StatusCode, Is.EqualTo(204), await response.Content.ReadAsStringAsync());
    }
}
