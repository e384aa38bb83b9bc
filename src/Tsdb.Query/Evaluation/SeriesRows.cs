using System.Runtime.InteropServices;
using Tsdb.Query.Histograms;

namespace Tsdb.Query.Evaluation;

/// <summary>Serializes evaluated series, for the partial results that the nodes of a cluster exchange. Both sides know the number of steps.</summary>
internal static class SeriesRows
{
    public static void WriteSeries(this BinaryWriter writer, EvaluatedSeries series)
    {
        writer.WriteArray(series.Labels.Span);
        writer.Write(series.DropsName);
        writer.WriteColumn(series.Column);
    }

    public static void WriteColumn(this BinaryWriter writer, SeriesColumn column)
    {
        PresenceBitmap presence = column.Presence;
        writer.WritePresence(presence);
        writer.Write(column.Histograms is not null);
        if (column.Histograms is null && presence.CountSet() == column.Steps)
        {
            writer.Write(MemoryMarshal.AsBytes(column.Values));
            return;
        }

        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            if (column.Histograms is { } histograms)
            {
                writer.Write(histograms[step] is not null);
            }

            if (column.Histograms?[step] is { } histogram)
            {
                writer.WriteHistogram(histogram);
            }
            else
            {
                writer.Write(column.Values[step]);
            }
        }
    }

    /// <summary>Overwrites a series with what <see cref="WriteSeries"/> wrote.</summary>
    public static void ReadSeries(this BinaryReader reader, EvaluatedSeries series)
    {
        series.Labels.Set(reader.ReadArray<byte>());
        series.DropsName = reader.ReadBoolean();
        reader.ReadColumn(series.Column);
    }

    /// <summary>Overwrites a column with what <see cref="WriteColumn"/> wrote.</summary>
    public static void ReadColumn(this BinaryReader reader, SeriesColumn column)
    {
        PresenceBitmap presence = column.Presence;
        reader.ReadPresence(presence);
        column.Histograms = reader.ReadBoolean() ? new Histogram?[column.Steps] : null;
        if (column.Histograms is null && presence.CountSet() == column.Steps)
        {
            reader.ReadExactly(MemoryMarshal.AsBytes(column.Values));
            return;
        }

        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            if (column.Histograms is { } histograms && reader.ReadBoolean())
            {
                histograms[step] = reader.ReadHistogram();
            }
            else
            {
                column.Values[step] = reader.ReadDouble();
            }
        }
    }

    public static void WritePresence(this BinaryWriter writer, PresenceBitmap presence) => writer.Write(MemoryMarshal.AsBytes(presence.Words));

    /// <summary>Overwrites a bitmap with what <see cref="WritePresence"/> wrote.</summary>
    public static void ReadPresence(this BinaryReader reader, PresenceBitmap presence) => reader.ReadExactly(MemoryMarshal.AsBytes(presence.Words));
}
