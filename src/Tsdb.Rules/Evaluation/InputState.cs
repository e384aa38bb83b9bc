namespace Tsdb.Rules.Evaluation;

/// <summary>Which selectors of a rule find a series of an alert.</summary>
internal enum InputState
{
    /// <summary>All, as far as is known.</summary>
    Complete,

    /// <summary>Some.</summary>
    Incomplete,

    /// <summary>None.</summary>
    Missing,
}
