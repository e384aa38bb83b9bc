using System.IO.Hashing;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Storage.Postings;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>A series as the receiver gets it.</summary>
internal sealed class OutgoingSeries
{
    /// <summary>Creates a series.</summary>
    /// <param name="stored">Its labels in the storage engine, or as they were written.</param>
    /// <param name="relabel">Turns the labels that its tenant wrote into those to send; null drops the series.</param>
    public OutgoingSeries(ReadOnlySpan<byte> stored, Func<LabelSet, LabelSet?> relabel)
    {
        Written = LabelSet.FromTrusted(SeriesNamespace.AsWritten(stored));
        Labels = relabel(Written) is { IsEmpty: false } labels ? labels : null;
        UncheckedDatabase = Written[SchemaNames.DatabaseLabel] is not ("" or SchemaNames.DefaultDatabase) and var database ? database : null;
        Id = XxHash3.HashToUInt64(stored);
        LabelsHash = Labels is null ? 0 : XxHash3.HashToUInt64(Labels.Canonical);
    }

    /// <summary>The labels as they were written.</summary>
    public LabelSet Written { get; }

    /// <summary>The labels to send; null if relabeling drops the series.</summary>
    public LabelSet? Labels { get; }

    /// <summary>The value of its label <c>db</c>; null in the default database, and once it has passed the <see cref="TableFilter"/>.</summary>
    public string? UncheckedDatabase { get; set; }

    /// <summary>A hash of the stored labels.</summary>
    public ulong Id { get; }

    /// <summary>A hash of the labels to send, which chooses the connection.</summary>
    public ulong LabelsHash { get; }

    /// <summary>The highest timestamp that has been sent since this object was created. Only the series' lane uses it.</summary>
    public long NewestMs { get; set; } = long.MinValue;
}
