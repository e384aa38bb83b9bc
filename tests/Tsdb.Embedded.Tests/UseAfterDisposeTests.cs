using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query.Results;

namespace Tsdb.Embedded.Tests;

/// <summary>Objects backed by pooled or native memory either keep their values or throw after their owner is disposed.</summary>
public sealed class UseAfterDisposeTests : OpenDatabaseFixture
{
    private static readonly SeriesSelection Everything = new([], TimeRange.All);

    [Test]
    public void ResultSeries_ResultDisposed_ThrowsAndKeepsItsLabels()
    {
        Db.Write(Kitchen, Now, 21.5);
        QueryResult result = Db.QueryRange("temperature", Now, Now.AddSeconds(9), TimeSpan.FromSeconds(1));
        ResultSeries series = result.Series.Single();
        ResultSeries.PointEnumerator started = series.GetEnumerator();
        started.MoveNext();
        result.Dispose();
        using QueryResult other = Db.QueryRange("temperature * 2", Now, Now.AddSeconds(9), TimeSpan.FromSeconds(1));

        Assert.That(() => series.ToArray(), Throws.TypeOf<ObjectDisposedException>().With.Message.Contains("ToArray"));
        Assert.That(() => series.GetEnumerator().MoveNext(), Throws.TypeOf<ObjectDisposedException>());
        Assert.That(() => started.Current, Throws.TypeOf<ObjectDisposedException>());
        Assert.That(series.Labels, Is.EqualTo(Kitchen));
    }

    [Test]
    public void CopiedPointsAndRawSamples_ResultDisposed_KeepTheirValues()
    {
        Db.Write(Kitchen, Now.AddSeconds(-1), 21.5);
        Db.Write(Kitchen, Now, Latencies);
        ResultPoint copied;
        ResultSeries raw;
        using (QueryResult vector = Db.Query("temperature", Now), matrix = Db.Query("temperature[1m]", Now))
        {
            (copied, raw) = (vector.Series.Single().Single(), matrix.Series.Single());
        }

        using QueryResult other = Db.QueryRange("temperature * 2", Now.AddSeconds(-1), Now, TimeSpan.FromSeconds(1));
        Assert.That(copied.Histogram!.PositiveCounts.ToArray(), Is.EqualTo(new[] { 2d, 3d }));
        Assert.That(raw.Select(point => point.Histogram?.Count ?? point.Value), Is.EqualTo(new[] { 21.5, 5 }));
    }

    [Test]
    public void QueryResult_DisposedTwice_ReturnsArraysToPoolOnce()
    {
        QueryResult twice = Db.Query("vector(1)", Now);
        twice.Dispose();
        using QueryResult first = Db.Query("vector(2)", Now);
        twice.Dispose();
        using QueryResult second = Db.Query("vector(3)", Now);
        Assert.That((first.Series[0].Single().Value, second.Series[0].Single().Value), Is.EqualTo((2d, 3d)));
    }

    [Test]
    public void Cursor_Disposed_ThrowsAndSoDoItsReaders()
    {
        Db.Write(Kitchen, Now.AddSeconds(-1), 21.5);
        Db.Write(Kitchen, Now, Latencies);
        ISeriesCursor cursor = Db.SeriesSource.Select(Everything, CancellationToken.None);
        cursor.MoveNext();
        (IColumnReader columns, IHistogramReader histograms) = (cursor.Columns, cursor.Histograms);
        Assert.That(columns.MoveNext() && histograms.MoveNext(), Is.True);
        cursor.Dispose();

        Action[] uses =
        [
            () => cursor.MoveNext(), () => cursor.Fork(), () => _ = cursor.Labels, () => cursor.LabelsWith([]), () => _ = cursor.Histograms,
            () => columns.MoveNext(), () => columns.Read(new long[1], new double[1]), () => histograms.MoveNext(), () => histograms.Read(),
        ];
        Array.ForEach(uses, use => Assert.That(use, Throws.TypeOf<ObjectDisposedException>()));
    }

    [Test]
    public async Task Cursor_ItsForkDisposedTwiceAndTheDatabaseClosed_StillReads()
    {
        Db.Write(Kitchen, Now, 21.5);
        using ISeriesCursor cursor = Db.SeriesSource.Select(Everything, CancellationToken.None);
        ISeriesCursor fork = cursor.Fork()!;
        fork.Dispose();
        fork.Dispose();
        await Db.DisposeAsync();
        Assert.That(ReadOnlySample(cursor), Is.EqualTo((Kitchen, 21.5)));
    }

    [Test]
    public async Task SelectedSeries_DatabaseDisposed_Throws()
    {
        Db.Write(Kitchen, Now, 21.5);
        SelectedSeries selected = Db.SelectAsync([], Now, Now);
        await Db.DisposeAsync();
        await Assert.ThatAsync(() => selected.ToListAsync().AsTask(), Throws.TypeOf<ObjectDisposedException>());
    }

    private static (LabelSet Labels, double Value) ReadOnlySample(ISeriesCursor cursor)
    {
        Assert.That(cursor.MoveNext(), Is.True);
        return (LabelSet.FromCanonical(cursor.Labels), new SampleCollector(MemoryBudget.Guest).Collect(cursor.Columns).Single().Value);
    }
}
