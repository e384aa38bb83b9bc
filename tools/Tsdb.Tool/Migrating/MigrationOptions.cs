namespace Tsdb.Tool.Migrating;

/// <summary>What a migration copies, and how.</summary>
/// <param name="Databases">The databases; empty for all but <c>_internal</c>.</param>
/// <param name="Since">The start of the points; null for none.</param>
/// <param name="Until">Their end, exclusive; null for none.</param>
/// <param name="Connections">The number of slices in progress.</param>
/// <param name="AllowsExtra">True if the target may have more values than the source.</param>
internal sealed record MigrationOptions(string[] Databases, DateTimeOffset? Since, DateTimeOffset? Until, int Connections, bool AllowsExtra);
