namespace Tsdb.Tool.Migrating;

/// <summary>What the rows of a series in a response have in common. Each name is a string or an <see cref="InvalidText"/>.</summary>
/// <param name="Name">The measurement, or the title of a listing.</param>
/// <param name="Tags">Alternating keys and values.</param>
/// <param name="Columns">The names of the columns.</param>
internal sealed record SeriesHeader(object? Name, object?[] Tags, object?[] Columns);
