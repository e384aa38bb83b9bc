using System.Buffers;
using Tsdb.Embedded;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>Completes an export of line protocol: writes the samples that no line can express as JSON lines in comments. Used by one request.</summary>
internal sealed class SampleComments(OpenDatabase database, SeriesSelection selection, CancellationToken cancellationToken)
{
    private const int SamplesPerLine = 1000; // far below the limit of a line

    private OverwrittenIntegers? _overwritten;

    /// <summary>Finds the series that neither lines nor comments hold.</summary>
    public IEnumerable<LabelSet> Missing() => LabelsIn(database.Data.Series).Where(series => !HasContext(series))
        .Concat(LabelsIn(database.Data.TypedSeries).Where(series => !HasContext(series) || !FitsLine(series)));

    /// <summary>Returns the comments of one database and policy. Each is valid until the next is requested.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Of(IReadOnlyList<LabelMatcher> matchers, IReadPoint? point)
    {
        SeriesSelection any = selection with { Matchers = [], ReadPoint = point };
        _overwritten ??= new OverwrittenIntegers(database, any, cancellationToken); // all calls have the same read point
        var line = new ArrayBufferWriter<byte>();
        var json = new JsonText(line);
        var writer = new JsonLineWriter(new JsonValues(IsLossless: true, WritesStaleAsText: true));
        var samples = new ExportedSeries(SamplesPerLine, withMarkers: true);
        (long[] timestampsNs, double[] values) = (new long[SamplesPerLine], new double[SamplesPerLine]);
        foreach (ISeriesCursor cursor in SelectedSeries.Of(database.Data.Series, [any with { Matchers = matchers }], cancellationToken))
        {
            var labels = LabelSet.FromTrusted(cursor.Labels);
            bool hasLines = FitsLine(labels);
            writer.BeginSeries(LabelSet.Of([.. labels.Where(label => !IsContext(label)).Select(label => (label.Name, label.Value))]).Canonical);
            for (samples.Begin(); samples.MoveNext(cursor.Columns);)
            {
                if (CopyRemaining(samples, hasLines, _overwritten.TimesIn(labels, samples), timestampsNs, values) is > 0 and int count)
                {
                    yield return Comment(() => writer.Write(json, timestampsNs.AsSpan(0, count), values.AsSpan(0, count)));
                }
            }

            IHistogramReader? histograms = cursor.MayHaveHistograms ? cursor.Histograms : null;
            for (bool hasMore = histograms?.MoveNext() == true; hasMore;)
            {
                yield return Comment(() => hasMore = writer.WriteHistogramLine(json, histograms!, maxCount: 1));
            }
        }

        ReadOnlyMemory<byte> Comment(Action write)
        {
            line.ResetWrittenCount();
            json.Raw(ContextComment.Samples);
            write();
            json.Commit();
            return line.WrittenMemory;
        }
    }

    private static int CopyRemaining(ExportedSeries samples, bool hasLines, HashSet<long>? omittedNs, long[] timestampsNs, double[] values)
    {
        int count = 0;
        ReadOnlySpan<double> all = samples.Values;
        for (int i = 0; i < all.Length; i++)
        {
            if (!hasLines || !double.IsFinite(all[i]) || omittedNs?.Contains(samples.TimestampsNs[i]) == true)
            {
                (timestampsNs[count], values[count]) = (samples.TimestampsNs[i], all[i]);
                count++;
            }
        }

        return count;
    }

    private IEnumerable<LabelSet> LabelsIn(ISeriesSource source) =>
        SelectedSeries.Of(source, [selection with { LabelsOnly = true }], cancellationToken).Select(cursor => LabelSet.FromTrusted(cursor.Labels));

    private bool IsContext(Label label) =>
        label.Name == SchemaNames.PolicyLabel || (label.Name == SchemaNames.DatabaseLabel && !database.Databases.OfSeries(label.Value).IsShared);

    private bool HasContext(LabelSet series) => series.Where(IsContext).All(label => LineSyntax.IsContextName(label.Value));

    private bool FitsLine(LabelSet series) => LineSyntax.IsMeasurement(series.MetricName) && series.All(label => IsContext(label)
        || (label.Name == SchemaNames.FieldLabel ? LineSyntax.IsKey(label.Value) : LineSyntax.IsTagKey(label.Name) && LineSyntax.IsTagValue(label.Value)));
}
