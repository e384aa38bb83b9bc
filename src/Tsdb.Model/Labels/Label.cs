namespace Tsdb.Model.Labels;

/// <summary>A label as strings, for display and output. The engine uses canonical bytes.</summary>
/// <param name="Name">The label's name.</param>
/// <param name="Value">The label's value.</param>
public readonly record struct Label(string Name, string Value);
