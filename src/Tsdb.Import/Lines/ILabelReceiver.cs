using Tsdb.Ingest.Writing;

namespace Tsdb.Import.Lines;

/// <summary>Receives the labels of a series from a parser.</summary>
internal interface ILabelReceiver
{
    /// <summary>Starts a label set.</summary>
    void BeginLabels();

    /// <summary>Adds a label, whose value may be empty.</summary>
    SeriesFault AddLabel(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value);

    /// <summary>Formats the message for a fault.</summary>
    string Reason(SeriesFault fault);
}
