using System.Text;
using Snappier;
using Tsdb.LoadGenerator.Preparing;

namespace Tsdb.LoadGenerator.Fleet;

/// <summary>Writes a fleet's scrapes as remote write 1.0 bodies, as Prometheus sends them: each sample with its full label set. Not thread-safe.</summary>
/// <remarks>For the wire format, see <see cref="RemoteWriteBodyWriter"/>. The output depends only on the arguments.</remarks>
/// <param name="capture">The series of each host.</param>
/// <param name="plan">The data to write.</param>
/// <param name="target">Receives the bodies, in the format of <see cref="BodyFile"/>.</param>
internal sealed class FleetWriter(IReadOnlyList<CapturedSeries> capture, FleetPlan plan, Stream target)
{
    private const int Nested1 = 0x0A; // field 1, length-delimited
    private const int Nested2 = 0x12; // field 2, length-delimited

    private static readonly double StalenessMarker = BitConverter.Int64BitsToDouble(0x7FF0_0000_0000_0002);
    private static readonly string[] HostLabelNames = ["instance", "pod", "replica", "zone"]; // sorted

    private readonly byte[][][] _sharedLabels = [.. capture.Select(EncodeSharedLabels)];
    private readonly ProtobufBuffer _request = new();
    private readonly ProtobufBuffer _series = new();
    private readonly ProtobufBuffer _sample = new();
    private byte[] _compressed = [];
    private int _pendingSamples;
    private long _writtenSamples;

    /// <summary>Writes all bodies. Call only once.</summary>
    /// <returns>The number of samples, including staleness markers.</returns>
    public long Write()
    {
        for (int scrape = plan.FirstScrape; scrape < plan.FirstScrape + plan.ScrapeCount; scrape++)
        {
            if (plan.ReplicaCount == 0)
            {
                WriteHosts(scrape, replica: "");
            }

            for (int replica = 0; replica < plan.ReplicaCount; replica++)
            {
                WriteHosts(scrape, $"prometheus-{replica}");
                FinishRequest();
            }
        }

        FinishRequest();
        return _writtenSamples;
    }

    // Multiplication by an odd number is a bijection, so different inputs stay different.
    private static uint Scatter(int number) => unchecked((uint)number * 0x9E37_79B9);

    // Labels must be sorted, so those that all hosts share form one run before each host label and one after the last.
    private static byte[][] EncodeSharedLabels(CapturedSeries series)
    {
        (string Name, string Value)[] labels = [("__name__", series.Name), ("cluster", "production-1"), .. series.Labels];
        ILookup<int, byte[]> runs = labels
            .OrderBy(label => label.Name, StringComparer.Ordinal)
            .ToLookup(label => HostLabelNames.Count(name => string.CompareOrdinal(name, label.Name) < 0), label => EncodeLabel(label.Name, label.Value));
        return [.. Enumerable.Range(0, HostLabelNames.Length + 1).Select(run => runs[run].SelectMany(bytes => bytes).ToArray())];
    }

    private static byte[] EncodeLabel(string name, string value)
    {
        var label = new ProtobufBuffer();
        label.AppendNested(Nested1, Encoding.UTF8.GetBytes(name));
        label.AppendNested(Nested2, Encoding.UTF8.GetBytes(value));
        var field = new ProtobufBuffer();
        field.AppendNested(Nested1, label.Written);
        return field.Written.ToArray();
    }

    // Staggered by host, so that every scrape replaces the same share of the pods.
    private int GenerationOf(int host, int scrape) => plan.PodLifetimeScrapes == 0 ? 0 : (scrape + (host % plan.PodLifetimeScrapes)) / plan.PodLifetimeScrapes;

    private void WriteHosts(int scrape, string replica)
    {
        for (int host = 0; host < plan.HostCount; host++)
        {
            int generation = GenerationOf(host, scrape);
            if (scrape > 0 && generation != GenerationOf(host, scrape - 1))
            {
                WriteScrape(host, scrape, generation - 1, replica, isStale: true);
            }

            WriteScrape(host, scrape, generation, replica, isStale: false);
        }
    }

    private void WriteScrape(int host, int scrape, int generation, string replica, bool isStale)
    {
        string[] values = [$"host-{host:D4}:9100", $"agent-{Scatter((generation * plan.HostCount) + host):x8}", replica, $"west-{(char)('a' + (host % 3))}"];
        byte[][] hostLabels = [.. HostLabelNames.Zip(values, (name, value) => value.Length == 0 ? [] : EncodeLabel(name, value))];
        long timestampMs = (plan.StartSeconds * 1000) + ((long)scrape * FleetPlan.ScrapeIntervalMs) + (Scatter(host) % FleetPlan.ScrapeIntervalMs);
        int position = (int)(Scatter(host) >> 16) + scrape; // each host starts elsewhere in the capture
        for (int i = 0; i < _sharedLabels.Length; i++)
        {
            double[] captured = capture[i].Values;
            WriteSample(_sharedLabels[i], hostLabels, timestampMs, isStale ? StalenessMarker : captured[position % captured.Length]);
        }
    }

    private void WriteSample(byte[][] sharedLabels, byte[][] hostLabels, long timestampMs, double value)
    {
        _series.Clear();
        for (int i = 0; i < hostLabels.Length; i++)
        {
            _series.Append(sharedLabels[i]);
            _series.Append(hostLabels[i]);
        }

        _series.Append(sharedLabels[^1]);
        _sample.Clear();
        _sample.AppendByte(0x09); // field 1, fixed64
        _sample.AppendDouble(value);
        _sample.AppendByte(0x10); // field 2, varint
        _sample.AppendVarint((ulong)timestampMs);
        _series.AppendNested(Nested2, _sample.Written);
        _request.AppendNested(Nested1, _series.Written);
        if (++_pendingSamples == plan.SamplesPerRequest)
        {
            FinishRequest();
        }
    }

    private void FinishRequest()
    {
        if (_pendingSamples == 0)
        {
            return;
        }

        int maxBytes = Snappy.GetMaxCompressedLength(_request.Written.Length);
        if (_compressed.Length < maxBytes)
        {
            _compressed = new byte[maxBytes];
        }

        BodyFile.Append(target, _compressed.AsSpan(0, Snappy.Compress(_request.Written, _compressed)), _pendingSamples);
        _request.Clear();
        _writtenSamples += _pendingSamples;
        _pendingSamples = 0;
    }
}
