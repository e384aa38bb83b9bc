using Tsdb.Model.Errors;

namespace Tsdb;

/// <summary>An SQL query is invalid, fails on its data, or exceeds a limit or its time. The library and the client both throw it.</summary>
/// <param name="message">The reason, with the position in the query if it has one.</param>
/// <param name="innerException">The cause, if any.</param>
public sealed class TsdbSqlException(string message, Exception? innerException = null) : TsdbException(message, innerException!);
