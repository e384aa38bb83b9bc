namespace Tsdb.Model.Reading;

/// <summary>Reads the pieces of an <see cref="IRowSet"/>, and decodes only what is asked for. Adjacent pieces are cheapest. Not thread-safe.</summary>
/// <remarks>A row may have no value in any field of the query. What a method returns is valid until the next call.</remarks>
internal interface IRowReader
{
    /// <summary>Makes a piece the current one, and returns the number of its rows, which may be 0.</summary>
    int MoveTo(int piece);

    /// <summary>Returns the time of each row.</summary>
    ReadOnlySpan<long> ReadTimes();

    /// <summary>Returns true if statistics show that each row has a value of a field, and that it is a string or a number other than NaN.</summary>
    bool IsDense(int field);

    /// <summary>Returns a field. Unlike the other columns, it is valid until the next piece.</summary>
    /// <exception cref="Errors.CorruptionException">The data is corrupt, and the selection has no notes.</exception>
    RowColumn ReadField(int field);

    /// <summary>Returns the values of a label as opaque strings.</summary>
    RowColumn ReadTag(string name);

    /// <summary>Returns the canonical labels of each row's tags as an opaque string. Each tag set has an entry of its own.</summary>
    /// <param name="names">The labels to include; null for all.</param>
    RowColumn ReadTagSets(IReadOnlyCollection<string>? names);
}
