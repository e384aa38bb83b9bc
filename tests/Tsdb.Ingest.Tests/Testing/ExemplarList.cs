using Tsdb.Model.Exemplars;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Tests.Testing;

/// <summary>Records exemplars as text: series, labels, value and time.</summary>
/// <param name="kept">Receives them.</param>
internal sealed class ExemplarList(List<string> kept) : IExemplarStore
{
    /// <summary>An exemplar as text.</summary>
    public static string Text(LabelSet series, LabelSet labels, double value, long timestampNs) =>
        string.Create(null, $"{series} {labels} {value:R}@{timestampNs}");

    public bool Add(ReadOnlySpan<byte> series, ReadOnlySpan<byte> labels, long timestampNs, double value)
    {
        kept.Add(Text(LabelSet.FromCanonical(series), LabelSet.FromCanonical(labels), value, timestampNs));
        return true;
    }

    public ValueTask SaveAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public IReadOnlyList<SeriesExemplars> Select(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range) => [];
}
