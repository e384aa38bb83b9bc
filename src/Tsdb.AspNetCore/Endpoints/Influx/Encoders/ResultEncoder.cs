using Tsdb.Embedded.JsonWriting;
using Tsdb.InfluxQL;

namespace Tsdb.AspNetCore.Endpoints.Influx.Encoders;

/// <summary>Encodes InfluxQL results in one format. The calls nest: document, statement, series, rows. Used by one request.</summary>
internal abstract class ResultEncoder(JsonText output)
{
    protected JsonText Output { get; } = output;

    /// <summary>Writes the error of a whole request, in place of any document.</summary>
    public abstract void WriteError(string message);

    /// <summary>Reports a warning of a format without a place for them, once it is too late for a header.</summary>
    public virtual void WriteLateWarning(string message)
    {
    }

    public abstract void BeginDocument(int statementCount);

    public abstract void BeginStatement(StatementPart statement);

    public abstract void BeginSeries(SeriesPart part);

    /// <summary>Writes the rows of the current series from <paramref name="start"/> up to, but not including, <paramref name="end"/>.</summary>
    public abstract void WriteRows(InfluxSeries series, int start, int end, ResultTimes times);

    public virtual void EndSeries(SeriesPart part)
    {
    }

    public virtual void EndStatement(StatementPart statement)
    {
    }

    public virtual void EndDocument()
    {
    }
}

/// <summary>What one document holds of a statement's result.</summary>
/// <param name="Id">The statement's index in the request.</param>
/// <param name="Error">Its error; null on success.</param>
/// <param name="Messages">Its warnings and hints.</param>
/// <param name="SeriesCount">The number of series in this document.</param>
/// <param name="IsPartial">True if the next document continues the result.</param>
internal readonly record struct StatementPart(int Id, string? Error, IReadOnlyList<StatementMessage> Messages, int SeriesCount, bool IsPartial);

/// <summary>An item of a statement's <c>messages</c>.</summary>
internal readonly record struct StatementMessage(string Level, string Text)
{
    public static StatementMessage Warning(string text) => new("warning", text);

    public static StatementMessage Hint(string text) => new("info", text);
}

/// <summary>The rows of a series that one document holds.</summary>
/// <param name="Series">The series, or its first piece.</param>
/// <param name="RowCount">The number of rows.</param>
/// <param name="IsPartial">True if the next document continues the series.</param>
internal readonly record struct SeriesPart(InfluxSeries Series, int RowCount, bool IsPartial);
