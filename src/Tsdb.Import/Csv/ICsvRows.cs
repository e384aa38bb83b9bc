using Tsdb.Import.Lines;

namespace Tsdb.Import.Csv;

/// <summary>Writes the rows under one header. Not thread-safe.</summary>
internal interface ICsvRows
{
    /// <summary>Why the last row was rejected, wholly or in part, as part of a sentence.</summary>
    string Fault { get; }

    /// <inheritdoc cref="CsvLayout.Fits"/>
    bool Fits(CsvFields row);

    /// <summary>Returns true if a row that fits looks like data.</summary>
    bool IsData(CsvFields row);

    /// <summary>Writes the values of the row that starts in the given line.</summary>
    ImportStatus Write(CsvFields row, long line);
}
