namespace Tsdb.Model.Schema;

/// <summary>Sets or removes one entry.</summary>
/// <param name="Database">The value of the database label; empty for none.</param>
/// <param name="Entry">The entry. Only its kind and names matter to a removal.</param>
/// <param name="IsRemoval">True to remove the entry.</param>
internal readonly record struct SchemaChange(string Database, SchemaEntry Entry, bool IsRemoval = false);
