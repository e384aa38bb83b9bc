namespace Tsdb.Import.Tables.Sources;

/// <summary>Splits the text of one table into rows.</summary>
internal interface IRowParser
{
    /// <summary>Returns the next row; null if that needs more text, or there is none.</summary>
    /// <param name="text">A part of the table.</param>
    /// <param name="at">The start of its unread bytes, which are passed again with the next part.</param>
    /// <param name="isFinal">Whether the table ends with this part.</param>
    TableRow? Next(ReadOnlySpan<byte> text, ref int at, bool isFinal);
}
