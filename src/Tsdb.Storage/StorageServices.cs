using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;

namespace Tsdb.Storage;

/// <summary>The engine's external dependencies. All file access, time and randomness go through them.</summary>
/// <param name="Files">The file system.</param>
/// <param name="Time">The clock, for timers, block names and retention. Correctness does not depend on it being monotonic.</param>
/// <param name="Random">The random source, for block names. The engine serializes access to it.</param>
/// <param name="Logging">Creates the engine's loggers.</param>
internal sealed record StorageServices(IFileSystem Files, TimeProvider Time, Random Random, ILoggerFactory Logging);
