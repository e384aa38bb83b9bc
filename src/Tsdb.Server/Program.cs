using System.Runtime.InteropServices;
using Tsdb.Server;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;

// Hooks send SIGHUP to reload, also during startup and when there is nothing to reload. By default it would end the process.
using PosixSignalRegistration? hangUp = OperatingSystem.IsWindows() ? null : PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal => signal.Cancel = true);
return OperatingSystem.IsWindows() ? await WindowsService.RunAsync(ServeAsync) : await ServeAsync(SystemdService.Find());

Task<int> ServeAsync(Action<IServiceCollection>? adjust) => new CommandLine(Environment.GetEnvironmentVariables()) { Program = ProgramName.Find() }
    .RunAsync(args, (options, file) => ServerApplication.RunAsync(options, file, adjust), Console.Error);
