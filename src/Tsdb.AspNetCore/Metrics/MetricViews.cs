using System.Diagnostics.Metrics;
using System.Globalization;
using System.IO.Enumeration;
using System.Runtime.CompilerServices;
using OpenTelemetry.Metrics;

namespace Tsdb.AspNetCore.Metrics;

/// <summary>Decides which instruments the SDK records, and with which buckets. Safe for concurrent use.</summary>
/// <param name="excluded">The patterns of the meters and instruments to omit.</param>
/// <param name="factory">The host's meter factory, if it has one.</param>
internal sealed class MetricViews(string[] excluded, IMeterFactory? factory)
{
    // The SDK's defaults, which suit only milliseconds. They stay, because queries name them.
    private static readonly double[] DefaultBounds = [0, 5, 10, 25, 50, 75, 100, 250, 500, 750, 1000, 2500, 5000, 7500, 10_000];

    private Func<Instrument, MetricStreamConfiguration?>[]? _applicationViews = []; // null if they are unknown

    /// <summary>Adds the application's configuration and then the views.</summary>
    public void AddTo(MeterProviderBuilder builder, Action<MeterProviderBuilder>? configure)
    {
        if (configure is not null)
        {
            configure(builder);
            ((IDeferredMeterProviderBuilder)builder).Configure((_, sdk) => _applicationViews = ViewsOf(sdk));
        }

        builder.AddView(MainOf).AddView(FineOf);
    }

    // The SDK makes a stream of each view that matches, and has no public way to add one only where no other does.
    private static Func<Instrument, MetricStreamConfiguration?>[]? ViewsOf(MeterProviderBuilder sdk)
    {
        try
        {
            return [.. ViewConfigs(sdk)];
        }
        catch (Exception error) when (error is MissingMemberException or TypeLoadException or InvalidCastException)
        {
            return null;
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_ViewConfigs")]
    private static extern List<Func<Instrument, MetricStreamConfiguration?>> ViewConfigs(
        [UnsafeAccessorType("OpenTelemetry.Metrics.MeterProviderBuilderSdk, OpenTelemetry")] object sdk);

    private static bool IsRequestDuration(Instrument instrument) =>
        instrument is Histogram<double> { Name: "http.server.request.duration" or "http.client.request.duration" };

    private static ExplicitBucketHistogramConfiguration? BucketsOf(Instrument instrument) => instrument switch
    {
        Histogram<double> { Advice.HistogramBucketBoundaries: not null } or Histogram<float> { Advice.HistogramBucketBoundaries: not null }
            or Histogram<long> { Advice.HistogramBucketBoundaries: not null } or Histogram<int> { Advice.HistogramBucketBoundaries: not null }
            or Histogram<short> { Advice.HistogramBucketBoundaries: not null } or Histogram<byte> { Advice.HistogramBucketBoundaries: not null } => null,
        { Unit: "s" } when instrument.Meter.Name.StartsWith("Microsoft.AspNetCore.", StringComparison.Ordinal)
            || instrument.Meter.Name.StartsWith("System.Net.", StringComparison.Ordinal)
            || instrument.Meter.Name.StartsWith("OpenTelemetry.Instrumentation.", StringComparison.Ordinal) => null, // the SDK knows their bounds
        Histogram<double> or Histogram<float> => Decades(-6, instrument.Unit == "s" ? 4 : 10),
        Histogram<long> or Histogram<int> or Histogram<short> or Histogram<byte> => Decades(0, instrument.Unit == "s" ? 4 : 10),
        _ => null,
    };

    // Parsing gives the floats that print as short labels.
    private static ExplicitBucketHistogramConfiguration Decades(int first, int last) => new()
    {
        Boundaries =
        [
            .. Enumerable.Range(first, last - first + 1)
                .SelectMany(_ => (string[])["1", "2.5", "5"], (exponent, digits) => FormattableString.Invariant($"{digits}e{exponent}"))
                .Select(text => double.Parse(text, CultureInfo.InvariantCulture)).Union(DefaultBounds).Order(),
        ],
    };

    // The SDK preallocates 2,000 tag sets (150 KB) per instrument, and the GC's budget grows with the live heap. The runtime's gauges have at most 5.
    private MetricStreamConfiguration? MainOf(Instrument instrument) =>
        IsOmitted(instrument) ? MetricStreamConfiguration.Drop
        : instrument is { IsObservable: true, Meter.Name: "System.Runtime" } ? new MetricStreamConfiguration { CardinalityLimit = 32 }
        : HasOwnView(instrument) ? null
        : BucketsOf(instrument) ?? (IsRequestDuration(instrument) ? new MetricStreamConfiguration() : null);

    // With the buckets of .NET, a latency of 110 ms has a p95 of 242 ms. These are 4.4 % wide. The name differs, as queries cannot mix both forms.
    private Base2ExponentialBucketHistogramConfiguration? FineOf(Instrument instrument) =>
        (IsRequestDuration(instrument) || BucketsOf(instrument) is not null) && !IsOmitted(instrument) && !HasOwnView(instrument)
            ? new() { Name = $"{instrument.Name}.native", MaxScale = 4, MaxSize = 400, RecordMinMax = false }
            : null;

    private bool HasOwnView(Instrument instrument) => _applicationViews?.Any(view => view(instrument) is not null) ?? true;

    // Another host in this process, as in tests, has meters of the same names.
    private bool IsOmitted(Instrument instrument) => (instrument.Meter.Scope is IMeterFactory owner && factory is not null && owner != factory)
        || excluded.Any(pattern =>
            FileSystemName.MatchesSimpleExpression(pattern, instrument.Meter.Name) || FileSystemName.MatchesSimpleExpression(pattern, instrument.Name));
}
