# Minitest 5 finds this file through RUBYLIB, so the adapter also loads if the command has replaced RUBYOPT.
require_relative "../conclave_minitest"
