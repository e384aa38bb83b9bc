namespace Tsdb.Query.Errors;

/// <summary>The option names of the engine's limits. Error messages include them so that users can find the setting.</summary>
internal static class LimitNames
{
    public const string MaxSamplesPerQuery = nameof(MaxSamplesPerQuery);

    public const string MaxBytesPerQuery = nameof(MaxBytesPerQuery);

    public const string Timeout = nameof(Timeout);

    /// <summary>The memory that all queries share.</summary>
    public const string Memory = nameof(Memory);
}
