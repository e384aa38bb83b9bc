namespace Tsdb.InfluxQL;

/// <summary>A part of the streamed result of a request.</summary>
/// <param name="StatementId">The index of its statement.</param>
/// <param name="Result">The next pieces of the statement's series, and its warnings so far. Only the last part can have an error.</param>
/// <param name="IsLast">True for the last part of the statement, which may have no rows.</param>
internal sealed record ResultPart(int StatementId, InfluxStatementResult Result, bool IsLast);
